package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.model.TimeSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The record of Kafka clients that are told this node's address again and again, and never use it.
 * That is all that a node sees of an advertised address which its clients cannot reach.
 *
 * <p>Threading: thread-safe.
 */
public final class UnusedAddresses {
  private static final int MAX_CLIENTS = 10_000;
  private static final int MIN_ANSWERS = 3;
  private static final long TIMEOUT_MS = TimeUnit.SECONDS.toMillis(2);
  private static final long REMEMBERED_MS = TimeUnit.MINUTES.toMillis(10);

  private final TimeSource time;
  private final Map<Client, Answers> clients = new LinkedHashMap<>(16, 0.75f, true);

  private record Client(String listener, String peer) {}

  private static final class Answers {
    private boolean isUsed;
    private long count;
    private long firstMs;
    private long lastMs;
    private String address = "";
  }

  UnusedAddresses(TimeSource time) {
    this.time = time;
  }

  /**
   * A client was told to go on at an address of this node.
   *
   * @param listener its name, which may be empty
   * @param peer the client's address, numeric
   */
  public synchronized void onTold(String listener, String peer, String address) {
    Answers answers = of(listener, peer);
    answers.lastMs = time.wallClockMs();
    answers.address = address;
    if (answers.count++ == 0) {
      answers.firstMs = answers.lastMs;
    }
  }

  /** A client has listed all topics, which may be all that it wanted. */
  public synchronized void onListed(String listener, String peer) {
    of(listener, peer).count = 0;
  }

  /** A client has sent a request that goes only to an advertised address. */
  public synchronized void onUsed(String listener, String peer) {
    of(listener, peer).isUsed = true;
  }

  private Answers of(String listener, String peer) {
    Answers answers = clients.computeIfAbsent(new Client(listener, peer), first -> new Answers());
    if (clients.size() > MAX_CLIENTS) {
      clients.remove(clients.keySet().iterator().next());
    }
    return answers;
  }

  synchronized List<Problem> problems() {
    long nowMs = time.wallClockMs();
    return clients.entrySet().stream()
        .filter(each -> isSuspect(each.getValue(), nowMs))
        .map(each -> problem(each.getKey(), each.getValue()))
        .toList();
  }

  private static boolean isSuspect(Answers answers, long nowMs) {
    return !answers.isUsed
        && answers.count >= MIN_ANSWERS
        && nowMs - answers.firstMs >= TIMEOUT_MS
        && nowMs - answers.lastMs <= REMEMBERED_MS;
  }

  private static Problem problem(Client client, Answers answers) {
    String name = client.listener().isEmpty() ? "PLAINTEXT" : client.listener();
    return new Problem(
        Problem.Kind.ADVERTISED_ADDRESS,
        List.of("client " + client.peer()),
        answers.firstMs,
        "Kafka clients at %s are told to connect to %s, but have not produced or consumed there."
            .formatted(client.peer(), answers.address),
        "A client uses bootstrap.servers only to discover the brokers' addresses, and may be"
            + " unable to reach this one.",
        List.of(
            new Evidence("listener", client.listener().isEmpty() ? "kafka.port" : name),
            new Evidence("times told", String.valueOf(answers.count))),
        "No action is needed if they only request metadata. Otherwise set advertised.listeners"
            + " to an address that they can reach, such as "
            + name
            + "://HOST:PORT. Each client network needs its own entry in listeners.",
        "millrace cluster nodes",
        List.of(Resource.CLUSTER));
  }
}
