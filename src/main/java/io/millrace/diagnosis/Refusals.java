package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.count;
import static io.millrace.diagnosis.Quantities.duration;
import static io.millrace.diagnosis.Sentences.sentence;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.ErrorCode;
import io.millrace.model.PublicReason;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.GeneratedNames;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.system.ShellCommand;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The record of what clients of this node were refused lately: connections, log-ins, operations
 * that no ACL allows, records that a topic does not take or has no longer. Only requests that are
 * refused cost anything. Users who may only describe a topic get these problems, so a refusal of
 * records is kept as its {@link PublicReason}.
 *
 * <p>Threading: thread-safe.
 */
public final class Refusals {
  private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);
  private static final int MAX_REFUSALS = 1_000;
  private static final int MAX_LINES_PER_MINUTE = 100;
  private static final int MAX_REASON = 500;

  /** The errors of records that would be refused again. */
  private static final Set<ErrorCode> OF_RECORDS =
      Set.of(ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.INVALID_RECORD, ErrorCode.INVALID_TIMESTAMP);

  private static final String LOG_IN = "log in";
  private static final String CONNECT = "connect";
  private static final String HTTP = "send an HTTP request";
  private static final String UPGRADE = "open a WebSocket";
  private static final String LIMIT = "exceed a limit";
  private static final String PROTOCOL = "use another protocol";
  private static final String HANDSHAKE = "shake hands";
  private static final String NEW_ID = "take a transactional id";
  private static final String SILENT = "write without acks";
  private static final String MISTIMED = "write a timestamp";
  private static final String READ_ONLY = "write to a read-only topic";

  /** Clients can name themselves as they like. */
  private static final int MAX_NAME = 100;

  private final TimeSource time;
  private final UnusedAddresses addresses;
  private final UncheckedIds uncheckedIds;
  private final SplitKeys splitKeys;
  private final ExpiredWrites expiredWrites;
  private final UnfencedWriters unfencedWriters = new UnfencedWriters();
  private final Map<Refusal, Count> counts = new LinkedHashMap<>(16, 0.75f, true);
  private final Set<Refusal> loggedThisMinute = new HashSet<>();
  private long minute;

  public Refusals(TimeSource time) {
    this.time = time;
    this.addresses = new UnusedAddresses(time);
    this.uncheckedIds = new UncheckedIds(time);
    this.splitKeys = new SplitKeys(time);
    this.expiredWrites = new ExpiredWrites(time);
  }

  public UnfencedWriters unfencedWriters() {
    return unfencedWriters;
  }

  public ExpiredWrites expiredWrites() {
    return expiredWrites;
  }

  public SplitKeys splitKeys() {
    return splitKeys;
  }

  public UncheckedIds uncheckedIds() {
    return uncheckedIds;
  }

  /** The record of clients that do not arrive, whose problems are told with these. */
  public UnusedAddresses addresses() {
    return addresses;
  }

  /** Something that a client was refused. */
  private record Refusal(Kind kind, String client, String address, String what, Resource resource) {
    private Refusal {
      client = client.substring(0, Math.min(MAX_NAME, client.length()));
      address = host(address);
    }
  }

  private static final class Count {
    private final long firstMs;
    private long lastMs;
    private long requests;
    private String reason = "";

    private Count(long firstMs) {
      this.firstMs = firstMs;
    }
  }

  /**
   * A client could not log in.
   *
   * @param user who it said it was; empty if it did not say
   */
  public void onLogin(String user, String address, String reason) {
    add(new Refusal(Kind.CLIENT_REFUSED, user, address, LOG_IN, Resource.CLUSTER), reason);
  }

  /** A connection was closed for a limit, which the reason names. */
  public void onConnection(String address, String reason) {
    addAndLog(new Refusal(Kind.CLIENT_REFUSED, "", address, CONNECT, Resource.CLUSTER), reason);
  }

  /** A request was refused or its connection closed for a limit, which the reason names. */
  public void onLimit(String clientId, String address, String reason) {
    addAndLog(
        new Refusal(Kind.CLIENT_REFUSED, clientId, address, LIMIT, Resource.CLUSTER),
        shortened(reason));
  }

  /**
   * An HTTP request was refused because of a setting, which the reason names.
   *
   * @param site the refused host or origin; empty if neither is the cause
   */
  public void onHttpRequest(String site, String address, String reason) {
    addAndLog(
        new Refusal(Kind.CLIENT_REFUSED, printable(site), address, HTTP, Resource.CLUSTER), reason);
  }

  /** A proxy has passed a WebSocket handshake on without a header, which the reason names. */
  public void onLostUpgrade(String address, String reason) {
    addAndLog(new Refusal(Kind.CLIENT_REFUSED, "", address, UPGRADE, Resource.CLUSTER), reason);
  }

  /**
   * A connection began with a protocol that its port does not speak.
   *
   * @param mistake such as "sent HTTP to the Kafka port"
   */
  public void onWrongProtocol(String address, String mistake, String explanation) {
    addAndLog(
        new Refusal(Kind.CLIENT_REFUSED, "", address, PROTOCOL, Resource.CLUSTER),
        mistake + "; " + explanation);
  }

  /**
   * A TLS handshake has failed. The listener logs that itself.
   *
   * @param port such as "http port of node 2"
   */
  public void onHandshake(String address, String port, String reason) {
    add(
        new Refusal(Kind.CLIENT_REFUSED, "", address, HANDSHAKE, Resource.CLUSTER),
        shortened("on the %s: %s".formatted(port, printable(reason))));
  }

  /** A producer got no new transactional id for a limit, which the reason names. */
  public void onTransactionalId(String address, String reason) {
    addAndLog(new Refusal(Kind.CLIENT_REFUSED, "", address, NEW_ID, Resource.CLUSTER), reason);
  }

  /** No ACL allows a user to do this. */
  public void onOperation(String user, String address, Operation operation, Resource resource) {
    add(
        new Refusal(
            Kind.CLIENT_REFUSED,
            user,
            address,
            operation.name().toLowerCase(Locale.ROOT),
            resource),
        "");
  }

  /**
   * A topic has refused the records of a producer, with an error that only other records or
   * settings avoid; others are left out.
   */
  public void onRecords(
      String clientId, String address, String topic, ErrorCode error, PublicReason reason) {
    boolean isReadOnly = error == ErrorCode.POLICY_VIOLATION;
    if (isReadOnly || OF_RECORDS.contains(error)) {
      String what =
          isReadOnly ? READ_ONLY : error == ErrorCode.INVALID_TIMESTAMP ? MISTIMED : "write";
      addAndLog(
          new Refusal(Kind.RECORDS_REFUSED, clientId, address, what, Resource.topic(topic)),
          shortened(reason.text()));
    }
  }

  /**
   * Records with {@code acks=0} were refused. Their producer does not resend them, so every error
   * counts.
   *
   * @param topic as the client named it; empty if it gave an unknown id
   */
  public void onDropped(String clientId, String address, String topic, PublicReason reason) {
    String name = printable(topic.substring(0, Math.min(TopicName.MAX_LENGTH, topic.length())));
    Resource resource = Resource.topic(name.isEmpty() ? "?" : name);
    Refusal refusal = new Refusal(Kind.RECORDS_REFUSED, clientId, address, SILENT, resource);
    String cause = shortened(reason.text());
    add(refusal, cause);
    if (isDueForLog(refusal)) {
      LOG.warn(
          "dropped records that were sent with acks=0: client={} address={} topic={} cause={}",
          printable(refusal.client()),
          refusal.address(),
          resource.name(),
          printable(cause));
    }
  }

  /**
   * A consumer asked for records that had been deleted, so that it has not read them.
   *
   * @param offset what it asked for
   * @param logStartOffset the first record that there still was
   */
  public void onDeletedRecords(
      String clientId, String address, TopicPartition partition, long offset, long logStartOffset) {
    Resource topic = Resource.topic(partition.topic().value());
    add(
        new Refusal(Kind.RECORDS_MISSED, clientId, address, "read " + partition.partition(), topic),
        "%s of partition %s had been deleted before it fetched them, at offset %s"
            .formatted(count(logStartOffset - offset, "record"), partition.partition(), offset));
  }

  /** Without the port, which is another one for each connection. */
  static String host(String address) {
    return address.matches("[^:]+:\\d+|\\[.*]:\\d+")
        ? address.substring(0, address.lastIndexOf(':'))
        : address;
  }

  private void addAndLog(Refusal refusal, String reason) {
    add(refusal, reason);
    if (isDueForLog(refusal)) {
      LOG.info(
          "refused a client: client={} address={} resource={} cause={}",
          printable(refusal.client()),
          refusal.address(),
          refusal.resource().name(),
          printable(reason));
    }
  }

  /** Clients retry, so a refusal is logged once a minute. */
  private synchronized boolean isDueForLog(Refusal refusal) {
    long now = TimeUnit.NANOSECONDS.toMinutes(time.monotonicNanos());
    if (now != minute) {
      minute = now;
      loggedThisMinute.clear();
    }
    return loggedThisMinute.size() < MAX_LINES_PER_MINUTE && loggedThisMinute.add(refusal);
  }

  private static String shortened(String reason) {
    return reason.substring(0, Math.min(MAX_REASON, reason.length()));
  }

  static String printable(String text) {
    return text.replaceAll("\\p{C}", "?");
  }

  private synchronized void add(Refusal refusal, String reason) {
    Count count = counts.computeIfAbsent(refusal, first -> new Count(time.wallClockMs()));
    count.lastMs = time.wallClockMs();
    count.requests++;
    count.reason = reason;
    if (counts.size() > MAX_REFUSALS) {
      counts.remove(counts.keySet().iterator().next());
    }
  }

  /**
   * The problems of clients that were refused something in the last minutes, or that missed records
   * in the last day. Those of one client are told as one, with the newest first.
   *
   * @param subject what is asked about; empty for everything
   * @param isUser whether there is a user of this name
   */
  public synchronized List<Problem> problems(String subject, Predicate<String> isUser) {
    long nowMs = time.wallClockMs();
    counts
        .entrySet()
        .removeIf(each -> nowMs - each.getValue().lastMs > rememberedMs(each.getKey()));
    Map<String, Problem> problems = new LinkedHashMap<>();
    counts.forEach(
        (refusal, count) -> {
          Problem newer = problem(refusal, count, nowMs, isUser);
          if (subject.isEmpty() || newer.isAbout(subject)) {
            problems.merge(newer.id(), newer, (older, same) -> newer.with(older));
          }
        });
    Stream.concat(addresses.problems().stream(), splitKeys.problems().stream())
        .filter(each -> subject.isEmpty() || each.isAbout(subject))
        .forEach(each -> problems.merge(each.id(), each, Problem::with));
    return List.copyOf(problems.values());
  }

  private static long rememberedMs(Refusal refusal) {
    if (refusal.what().equals(PROTOCOL) || refusal.what().equals(HANDSHAKE)) {
      // It is often a single attempt in a browser. A misconfigured client repeats it.
      return TimeUnit.MINUTES.toMillis(2);
    }
    return refusal.kind() == Kind.RECORDS_MISSED
        ? TimeUnit.DAYS.toMillis(1)
        : TimeUnit.MINUTES.toMillis(10);
  }

  private static Problem problem(
      Refusal refusal, Count count, long nowMs, Predicate<String> isUser) {
    String name = refusal.client().isEmpty() ? refusal.address() : refusal.client();
    List<Evidence> evidence =
        List.of(
            new Evidence("address", refusal.address()),
            new Evidence("requests", String.valueOf(count.requests)),
            new Evidence("last", duration(nowMs - count.lastMs) + " ago"));
    Resource resource = refusal.resource();
    List<String> subjects = new ArrayList<>();
    subjects.add("client " + name);
    subjects.add("client " + refusal.address());
    if (resource.type() != ResourceType.CLUSTER) {
      subjects.add(resource.type().name().toLowerCase(Locale.ROOT) + " " + resource.name());
    }
    Wording wording =
        switch (refusal.kind()) {
          case RECORDS_REFUSED -> ofRecords(name, refusal, count.reason);
          case RECORDS_MISSED -> ofDeletedRecords(name, resource.name(), count.reason);
          default ->
              switch (refusal.what()) {
                case LOG_IN -> ofLogin(name, count.reason, refusal.client(), isUser);
                case CONNECT -> ofConnection(name, count.reason);
                case HTTP -> ofHttpRequest(name, count.reason);
                case UPGRADE -> ofLostUpgrade(name, count.reason);
                case LIMIT -> ofLimit(name, count.reason);
                case PROTOCOL -> ofWrongProtocol(name, count.reason);
                case HANDSHAKE -> ofHandshake(name, count.reason);
                case NEW_ID -> ofTransactionalId(name, count.reason);
                default -> ofOperation(name, refusal);
              };
        };
    return new Problem(
        refusal.kind(),
        subjects,
        count.firstMs,
        wording.text(),
        wording.cause(),
        evidence,
        wording.todo(),
        wording.command(),
        refusal.kind() == Kind.CLIENT_REFUSED
            ? List.of(Resource.CLUSTER, resource)
            : List.of(resource));
  }

  private record Wording(String text, String cause, String todo, String command) {}

  private static Wording ofConnection(String client, String reason) {
    return new Wording(
        "Client %s cannot connect.".formatted(client),
        sentence(reason.replace("your address", "its address")),
        "Raise the limit, unless the client leaks connections. Behind a published port or a load"
            + " balancer, all clients have one address: see max.connections.per.ip.overrides,"
            + " and http.trusted.proxies for HTTP.",
        "millrace config list");
  }

  private static Wording ofHttpRequest(String client, String reason) {
    return new Wording(
        "HTTP requests from %s are rejected.".formatted(client),
        sentence(reason),
        "If these requests are legitimate, change that setting on every node.",
        "millrace config list --all");
  }

  private static Wording ofLostUpgrade(String proxy, String reason) {
    return new Wording(
        "WebSockets through the proxy at %s cannot connect.".formatted(proxy),
        sentence(reason),
        "Let every proxy pass both headers on. In nginx, set Upgrade and Connection with"
            + " proxy_set_header. In Apache httpd, add upgrade=websocket to ProxyPass.",
        "");
  }

  private static Wording ofWrongProtocol(String client, String reason) {
    String[] parts = reason.split("; ", 2);
    return new Wording(
        "Client %s %s.".formatted(client, parts[0]),
        sentence(parts[1]),
        "If the client fails, correct the port or the security protocol in its settings.",
        "millrace config list --all");
  }

  private static Wording ofHandshake(String client, String reason) {
    return new Wording(
        "Client %s fails the TLS handshake.".formatted(client),
        sentence(reason),
        "Check that the client uses TLS and trusts this node's CA, and that this node's certificate"
            + " is valid and names the host. With mTLS, check the client's certificate too.",
        "");
  }

  private static Wording ofLimit(String client, String reason) {
    return new Wording(
        "Client %s exceeds a limit.".formatted(client),
        sentence(reason),
        "Change the client, or change that setting on every node.",
        "millrace config list");
  }

  private static Wording ofTransactionalId(String client, String reason) {
    return new Wording(
        "Client %s cannot register a new transactional id.".formatted(client),
        sentence(reason),
        "Unused ids are kept until they expire. 'millrace config set' changes the expiration"
            + " without a restart. Keep it longer than any producer is idle or down.",
        "millrace config list");
  }

  private static Wording ofRecords(String client, Refusal refusal, String reason) {
    String topic = refusal.resource().name();
    if (refusal.what().equals(SILENT)) {
      return new Wording(
          "Topic %s drops records that client %s sends with acks=0.".formatted(topic, client),
          sentence(reason),
          "Fix the cause, and send the records again. With acks=1 or acks=all, the producer sees such errors and can retry.",
          ShellCommand.of("millrace topic describe", topic));
    }
    return new Wording(
        "Topic %s rejects records from client %s.".formatted(topic, client),
        sentence(reason),
        switch (refusal.what()) {
          case READ_ONLY -> "Send the records to another topic while this one is read-only.";
          case MISTIMED ->
              "Compare the producer's clock and the broker's with the real time, and correct the"
                  + " wrong one. If both are right, fix the producer's timestamps, or change the"
                  + " topic's settings to accept them.";
          default -> "Fix the producer's records, or change the topic's settings to accept them.";
        },
        ShellCommand.of("millrace topic describe", topic));
  }

  private static Wording ofDeletedRecords(String client, String topic, String reason) {
    return new Wording(
        "Client %s missed records of topic %s.".formatted(client, topic),
        sentence(reason),
        "To prevent this, increase the topic's retention (retention.ms, retention.bytes) or"
            + " speed up the consumer.",
        ShellCommand.of("millrace topic describe", topic));
  }

  private static Wording ofLogin(
      String client, String reason, String user, Predicate<String> isUser) {
    String found =
        user.isEmpty() || !reason.contains("password")
            ? ""
            : isUser.test(user)
                ? " User %s exists, so the password is wrong.".formatted(user)
                : " User %s does not exist.".formatted(user);
    return new Wording(
        "Client %s failed to authenticate.".formatted(client),
        sentence(reason) + found,
        "Correct the user name and password, or the token, in the client's settings. 'millrace"
            + " user set-password' changes a user's password for both SCRAM mechanisms. A password"
            + " from kafka-configs.sh is valid for only one of them.",
        "millrace user list");
  }

  private static Wording ofOperation(String user, Refusal refusal) {
    Resource resource = refusal.resource();
    String type = resource.type().name().toLowerCase(Locale.ROOT).replace('_', '-');
    String named =
        switch (resource.type()) {
          case TOPIC -> resource.name();
          case CLUSTER -> "cluster:";
          default -> type + ":" + resource.name();
        };
    return new Wording(
        "User %s is not authorized to %s the %s."
            .formatted(
                user,
                refusal.what().replace('_', ' '),
                resource.type() == ResourceType.CLUSTER
                    ? type
                    : type.replace('-', ' ') + " " + resource.name()),
        "No ACL allows it.",
        GeneratedNames.textOf(resource.type(), resource.name())
            .map(all -> ShellCommand.of("millrace acl add", user, refusal.what(), type + ":" + all))
            .map(
                "That name looks generated, so grant the permission for all such names: %s"
                    ::formatted)
            .orElse(
                "To grant the permission, run the command below with 'add' in place of 'explain'."),
        ShellCommand.of("millrace acl explain", user, refusal.what(), named));
  }
}
