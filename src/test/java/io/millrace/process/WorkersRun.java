package io.millrace.process;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.ProducerRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.process.WorkerFleet.Form;
import io.millrace.process.WorkerHistory.Queue;
import io.millrace.process.WorkerHistory.Span;
import io.millrace.testing.Await;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

/**
 * Real Java and JavaScript workers of three queues on three nodes, while workers and nodes fail.
 * The seed chooses settings, jobs and faults; the timing is the machine's. See "Queue worker tests"
 * in docs/internals/testing.md.
 */
public final class WorkersRun implements AutoCloseable {
  private static final int STEP_MS = 500;
  private static final int CALM_STEPS = 28;
  private static final int OUTAGE_STEPS = 24;
  private static final int DRAIN_STEPS = 240;
  private static final String LETTERS = "letters";
  private static final List<String> ODD_KINDS =
      List.of("fail", "reject", "flaky", "flaky", "postpone", "postpone", "long");

  private final LocalCluster cluster;
  private final Random random;
  private final int stoppedNode;
  private final int killedNode;
  private final Map<String, WorkerFleet> fleets = new LinkedHashMap<>();
  private final BlockingProducer producer;
  private final BlockingConsumer letters;
  private final List<CompletableFuture<?>> writes = new ArrayList<>();

  private WorkersRun(LocalCluster cluster, long seed) {
    this.cluster = cluster;
    this.random = new Random(new SplittableRandom(seed).nextLong());
    this.stoppedNode = random.nextInt(1, 4);
    this.killedNode = random.nextInt(1, 4);
    this.producer = BlockingProducer.open(Map.of("bootstrap.servers", cluster.tcpAddresses()));
    this.letters = BlockingConsumer.open(Map.of("bootstrap.servers", cluster.tcpAddresses()));
  }

  /** The arguments are an empty folder and the seed. The exit code is 1 if a promise was broken. */
  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[0]);
    boolean isClean;
    try (LocalCluster cluster = LocalCluster.start(folder, 3);
        WorkersRun run = new WorkersRun(cluster, Long.parseLong(arguments[1]))) {
      try {
        run.prepare(folder);
        run.work();
        isClean = run.judge();
      } finally {
        for (int node = 1; node <= cluster.size(); node++) {
          run.keepOutput(node);
        }
      }
    }
    System.exit(isClean ? 0 : 1);
  }

  private void prepare(Path folder) throws Exception {
    JsonObject takesLetters = JsonObject.of("errors.deadletterqueue.group.enable", "true");
    cluster.post(
        1, "/v1/topics/" + LETTERS, JsonObject.of("partitions", 1, "settings", takesLetters));
    create(folder, new Queue("defaults", WorkerHistory.DEFAULT_LOCK_MS, 5, false))
        .add(
            Form.JAVASCRIPT_LOOP,
            Form.JAVA_POLL,
            random.nextBoolean() ? Form.JAVA_HANDLER : Form.JAVASCRIPT_HANDLER);
    create(folder, new Queue("once", 2_000, 1, random.nextBoolean()))
        .add(
            Form.JAVASCRIPT_LOOP,
            Form.JAVASCRIPT_HANDLER,
            random.nextBoolean() ? Form.JAVA_HANDLER : Form.JAVA_POLL);
    create(
            folder,
            new Queue(
                "random",
                random.nextInt(2_000, 3_000),
                random.nextInt(2, 4),
                random.nextInt(3) > 0))
        .add(Form.JAVASCRIPT_LOOP, Form.JAVASCRIPT_HANDLER, Form.JAVA_HANDLER);
    for (String queue : fleets.keySet()) {
      cluster.await(
          1,
          "/v1/queues/" + queue,
          seen -> seen.getInteger("memberCount") == 3 && "0".equals(seen.getString("lag")),
          "the workers have joined");
    }
    letters.subscribe(Subscription.topics(LETTERS).from(StartPosition.earliest()));
  }

  private WorkerFleet create(Path folder, Queue queue) throws Exception {
    cluster.createTopic(1, queue.name(), 3);
    for (int node = 1; node <= cluster.size(); node++) {
      cluster.await(node, "/v1/topics/" + queue.name(), seen -> true, "the topic is known");
    }
    JsonObject settings =
        JsonObject.of(
            "share.auto.offset.reset", "earliest", "errors.deadletterqueue.topic.name", LETTERS);
    if (!queue.hasDefaults()) {
      settings
          .put("share.record.lock.duration.ms", String.valueOf(queue.lockMs()))
          .put("share.delivery.count.limit", String.valueOf(queue.limit()))
          .put("share.order", queue.isByKey() ? "key" : "none")
          .put("share.retry.backoff.ms", String.valueOf(random.nextInt(2) * 50))
          .put("share.retry.backoff.max.ms", "500");
    }
    order("PATCH", "/v1/queues/" + queue.name(), JsonObject.of("settings", settings));
    // JavaScript begins with the first address, so that its workers meet the stop.
    List<String> urls =
        IntStream.range(0, 3)
            .mapToObj(
                next -> "http://127.0.0.1:" + cluster.httpPort((stoppedNode - 1 + next) % 3 + 1))
            .toList();
    JsonObject addresses =
        JsonObject.of("servers", cluster.tcpAddresses(), "urls", new JsonArray(urls));
    WorkerFleet fleet =
        new WorkerFleet(folder, new WorkerHistory(queue), addresses, new Random(random.nextLong()));
    fleets.put(queue.name(), fleet);
    return fleet;
  }

  private JsonObject order(String method, String path, JsonObject body) {
    return Await.until(
        () -> {
          JsonObject answer = cluster.send(1, method, path, body);
          Await.require(
              !answer.isEmpty() && !answer.encode().contains("\"error\""),
              path + " fails: " + answer);
          return answer;
        });
  }

  private boolean redeliver(WorkerFleet fleet) {
    JsonObject answer =
        order("POST", "/v1/queues/" + fleet.queue() + "/redeliver", JsonObject.of("all", true));
    return !answer.getString("redelivered").equals("0");
  }

  private void work() throws Exception {
    say("jobs crash, block and hang their workers; workers are redeployed");
    Map<Integer, String> planned =
        Map.of(1, "crash", 3, "fail", 4, "reject", 6, "block", 18, "hang", 24, "crash");
    for (int step = 0; step < CALM_STEPS; step++) {
      for (WorkerFleet fleet : fleets.values()) {
        boolean fitsLock = step < 6 || !fleet.history().queue().hasDefaults();
        send(fleet, fitsLock ? planned.getOrDefault(step, "quick") : "quick");
        if (step % 4 == 0 && step < CALM_STEPS - 6) {
          fleet.redeploy(0);
        }
      }
      step();
    }
    outage(stoppedNode, false);
    redeliver(fleets.get("once"));
    redeliver(fleets.get("random"));
    outage(killedNode, true);
    say("all jobs succeed from now on; dead letters are delivered again");
    writes.forEach(CompletableFuture::join);
    for (WorkerFleet fleet : fleets.values()) {
      Files.createFile(fleet.flag("cured"));
    }
    drain();
  }

  /** Takes a node down and starts it again, while jobs go on and workers are disturbed. */
  private void outage(int node, boolean isKill) throws Exception {
    Path slow = Files.createFile(fleets.get("defaults").flag("slow"));
    for (int step = 0; step < 2; step++) {
      for (WorkerFleet fleet : fleets.values()) {
        send(fleet, "quick");
      }
      step();
    }
    Files.delete(slow);
    say("node " + node + (isKill ? " is killed" : " stops"));
    long fromMs = System.currentTimeMillis();
    FutureTask<JsonObject> restart = new FutureTask<>(() -> restart(node, isKill));
    Thread thread = new Thread(restart, "restart");
    thread.start();
    try {
      for (int step = 0; step < OUTAGE_STEPS; step++) {
        for (WorkerFleet fleet : fleets.values()) {
          send(fleet, "quick");
          if (!fleet.history().queue().hasDefaults() && random.nextInt(7) == 0) {
            fleet.disturb();
          }
        }
        step();
      }
      while (!restart.isDone()) {
        step();
      }
    } finally {
      thread.join();
    }
    restart.get();
    Span time = new Span(fromMs, System.currentTimeMillis());
    fleets.values().forEach(fleet -> fleet.history().onOutage(time, isKill));
  }

  private JsonObject restart(int node, boolean isKill) throws Exception {
    if (isKill) {
      cluster.kill(node);
    } else {
      cluster.stop(node);
    }
    keepOutput(node);
    cluster.launch(node);
    cluster.awaitReady(node);
    return cluster.await(node, "/v1/cluster", WorkersRun::isWhole, "all replicas are in sync");
  }

  private static boolean isWhole(JsonObject cluster) {
    return cluster.getInteger("offlinePartitionCount") == 0
        && cluster.getInteger("underReplicatedPartitionCount") == 0;
  }

  private void keepOutput(int node) throws IOException {
    Files.writeString(
        Path.of(cluster.data(node) + ".log"),
        cluster.output(node) + "\n",
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  /** Writes a job of this kind, and some random ones behind it. */
  private void send(WorkerFleet fleet, String first) throws InterruptedException {
    int oddKinds = ODD_KINDS.size() - (fleet.history().queue().hasDefaults() ? 1 : 0);
    for (int each = 0; each < 5; each++) {
      String kind = random.nextInt(8) == 0 ? ODD_KINDS.get(random.nextInt(oddKinds)) : "quick";
      String key = "k" + random.nextInt(20);
      String job = (each == 0 ? first : kind) + "-" + key + "-" + writes.size();
      fleet.history().onSent(job);
      writes.add(producer.send(ProducerRecord.ofText(fleet.queue(), key, job)));
    }
  }

  private void step() throws Exception {
    WorkerProgram.pass(STEP_MS);
    for (ConsumerRecord letter : letters.poll(Duration.ZERO)) {
      Map<String, String> about = new HashMap<>();
      letter
          .headers()
          .forEach(
              header ->
                  about.put(
                      header.key().replace("__dlq.errors.", ""),
                      StandardCharsets.UTF_8.decode(header.value().duplicate()).toString()));
      fleets
          .get(about.get("group"))
          .history()
          .onLetter(
              letter.valueText(),
              Integer.parseInt(about.get("delivery.count")),
              about.get("message"),
              System.currentTimeMillis());
    }
    for (WorkerFleet fleet : fleets.values()) {
      fleet.tend();
    }
  }

  private void drain() throws Exception {
    Set<String> busy = new LinkedHashSet<>(fleets.keySet());
    for (int step = 0; step < DRAIN_STEPS && !busy.isEmpty(); step++) {
      for (String queue : List.copyOf(busy)) {
        if ("0".equals(cluster.get(1, "/v1/queues/" + queue).getString("lag"))
            && !redeliver(fleets.get(queue))) {
          busy.remove(queue);
        }
      }
      step();
    }
    if (!busy.isEmpty()) {
      throw new AssertionError(
          "a queue does not drain: " + cluster.get(1, "/v1/queues/" + busy.iterator().next()));
    }
  }

  private boolean judge() throws Exception {
    boolean isClean = true;
    for (WorkerFleet fleet : fleets.values()) {
      fleet.stop();
      List<String> findings = new ArrayList<>(fleet.history().findings());
      if (!fleet.history().isEventful()) {
        findings.add("no job died, or a form of worker got none");
      }
      say(fleet.history().toString());
      findings.forEach(finding -> say("WRONG in " + fleet.queue() + ", " + finding));
      isClean &= findings.isEmpty();
    }
    return isClean;
  }

  /** With the time as the journals have it. */
  private static void say(String text) {
    System.out.println("workers: " + System.currentTimeMillis() + " " + text);
  }

  @Override
  public void close() {
    fleets.values().forEach(WorkerFleet::close);
    letters.close();
    producer.close();
  }
}
