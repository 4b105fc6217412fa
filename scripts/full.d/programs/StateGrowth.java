import io.millrace.testing.Speed;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * One step of growing a kind of state to the broker's refusal: StateGrowth KAFKA_PORT HTTP_PORT PID NOTES KIND STEP. The steps are grow,
 * load (after a restart), delete and again; NOTES is a file in which they leave figures for each other. Prints what it measured, and exits
 * with 1 if something did not hold. The step "fill SECONDS" only loads the broker.
 */
final class StateGrowth {
  private static final int CLIENTS = 16;
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = Integer.getInteger("partitions", 50);
  private static final double MB = 1e6;

  /** The heap that classes and pools add while the broker works. */
  private static final long NOISE_BYTES = 4_000_000;

  private final int kafkaPort;
  private final String http;
  private final long pid;
  private final String kind;
  private final Properties notes = new Properties();
  private final HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final ThreadLocal<Socket> sockets = new ThreadLocal<>();
  private final ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);

  private StateGrowth(String[] args) {
    kafkaPort = Integer.parseInt(args[0]);
    http = "http://127.0.0.1:" + args[1];
    pid = Long.parseLong(args[2]);
    kind = args[4];
  }

  public static void main(String[] args) throws Exception {
    StateGrowth run = new StateGrowth(args);
    Path notes = Path.of(args[3]);
    try {
      if (Files.exists(notes)) {
        run.notes.load(Files.newBufferedReader(notes));
      }
      switch (args[5]) {
        case "grow" -> run.grow();
        case "fill" -> run.fill(Long.parseLong(args[6]));
        case "load" -> run.load();
        case "delete" -> run.delete();
        case "again" -> run.again();
        default -> throw new IllegalArgumentException("no step " + args[5]);
      }
      try (var out = Files.newBufferedWriter(notes)) {
        run.notes.store(out, null);
      }
    } finally {
      run.threads.shutdownNow();
    }
  }

  /** Grows the state until it is refused, and renews it for the rest of the time. Causes no collection by itself. */
  private void fill(long seconds) throws Exception {
    long began = System.nanoTime();
    Action inTime = number -> System.nanoTime() - began < seconds * 1e9 && add(number);
    begin();
    int count = forEach(1, Integer.MAX_VALUE, inTime);
    System.out.printf(Locale.ROOT, "%,d of %s after %.0f s: %d %% of the budget%n", count, kind, (System.nanoTime() - began) / 1e9,
        100 * usedBytes() / metric("millrace_state_memory_limit_bytes"));
    // The first half is sure to have been accepted.
    forEach(0, Integer.MAX_VALUE, number -> inTime.on(number % (count / 2)));
  }

  private void begin() throws Exception {
    require(send("POST", "/v1/topics/" + TOPIC, "{\"partitions\":" + PARTITIONS + "}").statusCode() < 300, "no topic");
    require(!kafka(new FindCoordinatorRequestData().setKey("any").setKeyType((byte) (kind.equals("transactions") ? 1 : 0)), 3)
        .errorCounts().containsKey(Errors.POLICY_VIOLATION), "no coordinator");
    require(add(0), "the first one is refused");
  }

  private void grow() throws Exception {
    begin();
    note("emptyHeap", heapBytes());
    note("emptyEstimate", usedBytes());
    long room = metric("millrace_state_memory_limit_bytes") - noted("emptyEstimate");
    double began = cpuSeconds();
    int probed = forEach(1, 1 + CLIENTS, this::add);
    int tenth = (int) (room / 10 / ((usedBytes() - noted("emptyEstimate")) / CLIENTS));
    int usual = forEach(probed, Math.max(probed, tenth), this::add);
    double usualSeconds = cpuSeconds() - began;
    long usualHeap = compare("a tenth", usual, usualSeconds);
    began = cpuSeconds() - usualSeconds;
    int full = forEach(usual, Integer.MAX_VALUE, this::add);
    double fullSeconds = cpuSeconds() - began;
    long fullHeap = compare("refused", full, fullSeconds);
    double times = Math.max(10, (double) full / usual);
    require(Speed.isTolerable("the CPU time of all " + kind + ", against that of their first tenth", fullSeconds, "at-most", times * usualSeconds, "s"),
        "the time grows faster than the state");
    require(fullHeap <= times * usualHeap, "the heap grows faster than the state");
    note("count", full);
    note("fullEstimate", usedBytes());
    requireFull(full);
  }

  private void load() throws Exception {
    // The cause of a rebalance, for one, is shorter after a load.
    await("the state is not loaded", () -> usedBytes() >= 0.9 * noted("fullEstimate"));
    int full = forEach((int) noted("count"), Integer.MAX_VALUE, this::add);
    compare("restarted", full, cpuSeconds());
    require(full <= 1.02 * noted("count") + 2 * CLIENTS, "a restart makes room for " + full);
    note("count", full);
    requireFull(full);
  }

  private void delete() throws Exception {
    double began = cpuSeconds();
    forEach(0, (int) noted("count"), this::remove);
    await("the memory is not released", () -> usedBytes() <= noted("emptyEstimate") + 100_000);
    double seconds = cpuSeconds() - began;
    // The trash is no part of the state: log.trash.entries.max limits it.
    require(send("DELETE", "/v1/trash?all=true", "").statusCode() < 300, "the trash is not purged");
    // The broker keeps its last examination of all groups until the next one.
    send("GET", "/v1/problems", "");
    long heap = heapBytes();
    print("deleted", 0, seconds, heap);
    if (heap - noted("emptyHeap") > NOISE_BYTES + noted("fullEstimate") / 10) {
      histogram().lines().limit(25).forEach(System.out::println);
      require(false, "the heap is not released");
    }
  }

  private void again() throws Exception {
    double began = cpuSeconds();
    int first = 2 * (int) noted("count");
    int count = forEach(first, Integer.MAX_VALUE, this::add) - first;
    compare("again", count, cpuSeconds() - began);
    require(count >= 0.95 * noted("count") - 2 * CLIENTS, "only " + count + " fit the second time");
  }

  /** At the limit a refusal is quick, `why` tells, and what exists can be updated. */
  private void requireFull(int count) throws Exception {
    long began = System.nanoTime();
    require(!add(count + 1_000_000), "there is no limit");
    require(Speed.isTolerable("the refusal of " + kind, (System.nanoTime() - began) / 1e9, "below", 2, "s"), "the refusal is slow");
    require(update(), "an update is refused");
    await("why is silent", () -> send("GET", "/v1/problems", "").body().contains("state.memory.bytes"));
  }

  /** Holds the estimate against the real heap, and returns that. */
  private long compare(String when, int count, double seconds) throws Exception {
    long heap = heapBytes();
    print(when, count, seconds, heap);
    long real = heap - noted("emptyHeap");
    long estimate = usedBytes() - noted("emptyEstimate");
    require(real <= estimate + NOISE_BYTES, "the estimate is too low");
    require(estimate <= 3 * (real + NOISE_BYTES), "the estimate is too high");
    return heap;
  }

  private void print(String when, int count, double seconds, long heap) throws Exception {
    System.out.printf(Locale.ROOT, "%-14s %-9s %,8d  estimate %5.1f MB  real %5.1f MB  whole heap %5.1f MB  CPU %5.1f s%n", kind, when, count,
        (usedBytes() - noted("emptyEstimate")) / MB, (heap - noted("emptyHeap")) / MB, heap / MB, seconds);
  }

  private String name(int number) {
    return String.format(Locale.ROOT, "payment-service-%07d", number);
  }

  /** Adds one; false if the budget refuses it. */
  private boolean add(int number) throws Exception {
    String name = name(number);
    return switch (kind) {
      case "offsets" -> commit(name);
      case "queues" -> resetQueue(name);
      case "groups" -> isAccepted(kafka(heartbeat(name, 0).setRebalanceTimeoutMs(60_000)
          .setSubscribedTopicNames(List.of(TOPIC)).setTopicPartitions(List.of()), 1));
      case "classic-groups" -> join(name);
      case "transactions" -> isAccepted(kafka(new InitProducerIdRequestData().setTransactionalId(name).setTransactionTimeoutMs(900_000), 4));
      case "schemas" -> isAccepted(send("POST", "/registry/subjects/" + name + "-value/versions", schema(number)));
      case "topics" -> createTopic(name, 1);
      case "partitions" -> createTopic(name, 20);
      default -> throw new IllegalArgumentException("no kind " + kind);
    };
  }

  private boolean update() throws Exception {
    return kind.equals("topics") || kind.equals("partitions")
        ? isAccepted(send("PATCH", "/v1/topics/" + name(0), "{\"settings\":{\"retention.ms\":\"86400000\"}}"))
        : add(0);
  }

  /** Deletes one, if it was accepted. */
  private boolean remove(int number) throws Exception {
    String name = name(number);
    switch (kind) {
      case "groups" -> kafka(heartbeat(name, -1), 1);
      case "classic-groups" -> kafka(new LeaveGroupRequestData().setGroupId(name)
          .setMembers(List.of(new LeaveGroupRequestData.MemberIdentity().setGroupInstanceId("instance"))), 4);
      case "schemas" -> {
        send("DELETE", "/registry/subjects/" + name + "-value", "");
        send("DELETE", "/registry/subjects/" + name + "-value?permanent=true", "");
      }
      case "topics", "partitions" -> send("DELETE", "/v1/topics/" + name, "");
      default -> {}
    }
    if (kind.equals("offsets") || kind.equals("queues") || kind.endsWith("groups")) {
      kafka(new DeleteGroupsRequestData().setGroupsNames(List.of(name)), 2);
    }
    return true;
  }

  private boolean commit(String group) throws Exception {
    var partitions = IntStream.range(0, PARTITIONS)
        .mapToObj(number -> new OffsetCommitRequestData.OffsetCommitRequestPartition().setPartitionIndex(number)).toList();
    return isAccepted(kafka(new OffsetCommitRequestData().setGroupId(group)
        .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic().setName(TOPIC).setPartitions(partitions))), 8));
  }

  /** Gives a queue its stored state in each partition. 72-scheduled-records.sh measures the state at a partition's leader. */
  private boolean resetQueue(String group) throws Exception {
    var partitions = IntStream.range(0, PARTITIONS)
        .mapToObj(number -> new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition().setPartitionIndex(number)).toList();
    AlterShareGroupOffsetsRequestData reset = new AlterShareGroupOffsetsRequestData().setGroupId(group);
    reset.topics().add(new AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic().setTopicName(TOPIC).setPartitions(partitions));
    return isAccepted(kafka(reset, 0));
  }

  private static ConsumerGroupHeartbeatRequestData heartbeat(String group, int epoch) {
    return new ConsumerGroupHeartbeatRequestData().setGroupId(group).setMemberId("h0C7eRSbQkKq3Zt1mXwL9g").setMemberEpoch(epoch);
  }

  private boolean join(String group) throws Exception {
    JoinGroupRequestData join = new JoinGroupRequestData().setGroupId(group).setGroupInstanceId("instance").setProtocolType("connect")
        .setSessionTimeoutMs(1_800_000).setRebalanceTimeoutMs(60_000);
    join.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("default").setMetadata(new byte[200]));
    AbstractResponse answer = kafka(join, 7);
    if (!isAccepted(answer)) {
      return false;
    }
    JoinGroupResponseData joined = (JoinGroupResponseData) answer.data();
    var assignment = new SyncGroupRequestData.SyncGroupRequestAssignment().setMemberId(joined.memberId()).setAssignment(new byte[200]);
    return isAccepted(kafka(new SyncGroupRequestData().setGroupId(group).setMemberId(joined.memberId())
        .setGenerationId(joined.generationId()).setAssignments(List.of(assignment)), 4));
  }

  /** A record of 30 described fields, about 5 kB. */
  private static String schema(int number) {
    String fields = IntStream.range(0, 30).mapToObj(i -> "{'name':'field" + i + "','type':'string','doc':'" + "d".repeat(120) + "'}")
        .collect(Collectors.joining(","));
    return "{\"schema\":\"" + ("{'type':'record','name':'Event" + number + "','fields':[" + fields + "]}").replace("'", "\\\"") + "\"}";
  }

  /** Creates a topic with two batches in each partition, enough for an entry in its indexes. */
  private boolean createTopic(String name, int partitions) throws Exception {
    String records = IntStream.range(0, partitions).mapToObj(i -> "{\"partition\":" + i + ",\"value\":\"" + "v".repeat(5_000) + "\"}")
        .collect(Collectors.joining(",", "[", "]"));
    return isAccepted(send("POST", "/v1/topics/" + name, "{\"partitions\":" + partitions + "}"))
        && isAccepted(send("POST", "/v1/topics/" + name + "/records", records))
        && isAccepted(send("POST", "/v1/topics/" + name + "/records", records));
  }

  private interface Action {
    boolean on(int number) throws Exception;
  }

  /** Does something for these numbers, by all clients, until it is refused; returns the number after the last that was tried. */
  private int forEach(int first, int end, Action action) throws Exception {
    AtomicInteger next = new AtomicInteger(first);
    AtomicBoolean isRefused = new AtomicBoolean();
    List<Future<?>> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(threads.submit(() -> {
        while (!isRefused.get()) {
          int number = next.getAndIncrement();
          if (number >= end) {
            break;
          } else if (!action.on(number)) {
            isRefused.set(true);
          }
        }
        return null;
      }));
    }
    for (Future<?> each : clients) {
      each.get();
    }
    return Math.min(end, next.get());
  }

  /** The answer, after asking again for as long as the coordinator is not ready. */
  private AbstractResponse kafka(ApiMessage request, int version) throws Exception {
    if (sockets.get() == null) {
      sockets.set(new Socket("127.0.0.1", kafkaPort));
      sockets.get().setTcpNoDelay(true);
      sockets.get().setSoTimeout(60_000);
    }
    RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "payment-service", 0);
    ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
    byte[] frame = ByteBuffer.allocate(4 + bytes.remaining()).putInt(bytes.remaining()).put(bytes).array();
    for (int attempt = 0; attempt < 1_200; attempt++) {
      sockets.get().getOutputStream().write(frame);
      DataInputStream in = new DataInputStream(sockets.get().getInputStream());
      AbstractResponse answer = AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
      if (answer.errorCounts().keySet().stream().noneMatch(error -> error.name().contains("COORDINATOR"))) {
        return answer;
      }
      Thread.sleep(50);
    }
    throw new IOException("the coordinator is not ready");
  }

  private static boolean isAccepted(AbstractResponse answer) {
    var errors = answer.errorCounts().keySet();
    require(List.of(Errors.NONE, Errors.POLICY_VIOLATION).containsAll(errors), "unexpected " + errors);
    return !errors.contains(Errors.POLICY_VIOLATION);
  }

  private static boolean isAccepted(HttpResponse<String> answer) {
    String body = answer.body();
    require(answer.statusCode() < 300 || (body.contains("POLICY_VIOLATION") && body.contains("state.memory.bytes")), "unexpected " + body);
    return answer.statusCode() < 300;
  }

  private HttpResponse<String> send(String method, String path, String json) throws Exception {
    return client.send(HttpRequest.newBuilder(URI.create(http + path)).header("Content-Type", "application/json")
        .method(method, HttpRequest.BodyPublishers.ofString(json)).build(), HttpResponse.BodyHandlers.ofString());
  }

  private long usedBytes() throws Exception {
    return metric("millrace_state_memory_used_bytes");
  }

  private long metric(String name) throws Exception {
    String line = send("GET", "/metrics", "").body().lines().filter(each -> each.startsWith(name + " ")).findFirst().orElseThrow();
    return (long) Double.parseDouble(line.substring(name.length()));
  }

  /** The bytes of all objects that are left after a full collection. */
  private long heapBytes() throws Exception {
    String[] words = histogram().trim().split("\\s+");
    return Long.parseLong(words[words.length - 1]);
  }

  private String histogram() throws IOException {
    Process jcmd = new ProcessBuilder("jcmd", "-J-XX:TieredStopAtLevel=1", Long.toString(pid), "GC.class_histogram").start();
    return new String(jcmd.getInputStream().readAllBytes());
  }

  private double cpuSeconds() {
    return ProcessHandle.of(pid).flatMap(broker -> broker.info().totalCpuDuration()).orElseThrow().toMillis() / 1e3;
  }

  private void note(String name, long value) {
    notes.setProperty(name, Long.toString(value));
  }

  private long noted(String name) {
    return Long.parseLong(notes.getProperty(name));
  }

  private static void await(String failure, Callable<Boolean> condition) throws Exception {
    long deadline = System.nanoTime() + 90_000_000_000L;
    while (!condition.call()) {
      require(System.nanoTime() - deadline < 0, failure);
      Thread.sleep(500);
    }
  }

  private static void require(boolean holds, String failure) {
    if (!holds) {
      throw new IllegalStateException(failure);
    }
  }
}
