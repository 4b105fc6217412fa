package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.AncestorBoundary;
import io.millrace.protocol.stream.message.Assigned;
import io.millrace.protocol.stream.message.Commit;
import io.millrace.protocol.stream.message.CommitPosition;
import io.millrace.protocol.stream.message.Committed;
import io.millrace.protocol.stream.message.CommittedPosition;
import io.millrace.protocol.stream.message.Credit;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.ListOffsets;
import io.millrace.protocol.stream.message.OffsetsListed;
import io.millrace.protocol.stream.message.PartitionAncestors;
import io.millrace.protocol.stream.message.Pause;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.protocol.stream.message.Pong;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.ProduceTransaction;
import io.millrace.protocol.stream.message.Records;
import io.millrace.protocol.stream.message.Released;
import io.millrace.protocol.stream.message.Resume;
import io.millrace.protocol.stream.message.Revoked;
import io.millrace.protocol.stream.message.Seek;
import io.millrace.protocol.stream.message.Sought;
import io.millrace.protocol.stream.message.StreamPartition;
import io.millrace.protocol.stream.message.Subscribe;
import io.millrace.protocol.stream.message.Subscribed;
import io.millrace.protocol.stream.message.TransactionProduced;
import io.millrace.protocol.stream.message.Unsubscribe;
import io.millrace.protocol.stream.message.Welcome;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.vertx.core.Handler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.apache.avro.specific.SpecificRecord;

/**
 * A broker with one topic and one consumer group, and the network to it. A member outlasts its
 * connection for a session, and a partition moves when its member has released it or is gone.
 */
final class ModelGroup {
  static final String TOPIC = "events";

  /** The value for which a transaction is refused. */
  static final String INVALID = "invalid";

  private static final String TOPIC_ID = ModelStreams.TOPIC_ID.toString();
  private static final int SESSION_MS = 600;

  final List<ModelLog> logs = new ArrayList<>();
  final long[] committed;

  /** The values that transactions have written, by key. */
  final Map<String, List<String>> outputs = new TreeMap<>();

  private final SimulatedLoop loop;
  private final Random random;
  private final BiConsumer<Integer, Long> onCommit;
  private final Map<String, Member> members = new LinkedHashMap<>();
  private final List<Link> links = new ArrayList<>();
  private final Map<String, String> lastCommitIds = new HashMap<>();
  private final Map<Integer, List<AncestorBoundary>> ancestors = new HashMap<>();
  private int lastEpoch;

  private final class Member {
    final String id;
    final int epoch = ++lastEpoch;
    final Set<Integer> owned = new TreeSet<>();
    Link link;
    long seenMs;

    Member(String id) {
      this.id = id;
    }

    boolean owns(List<CommitPosition> offsets) {
      return offsets.stream().allMatch(each -> owned.contains(each.getPartition()));
    }
  }

  ModelGroup(
      SimulatedLoop loop, Random random, int partitions, BiConsumer<Integer, Long> onCommit) {
    this.loop = loop;
    this.random = random;
    this.onCommit = onCommit;
    this.committed = new long[partitions];
    for (int i = 0; i < partitions; i++) {
      logs.add(new ModelLog());
    }
    loop.repeat(10, this::onTick);
  }

  /** Appends a batch, in which each value is its offset. */
  void write(int partition, int count) {
    ModelLog log = logs.get(partition);
    RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 256);
    for (int i = 0; i < count; i++) {
      String value = String.valueOf(log.values().size() + i);
      batch.append(0, null, value.getBytes(StandardCharsets.UTF_8), List.of());
    }
    log.append(batch.build());
  }

  /** Makes an empty partition the child of another, at that one's end. */
  void split(int parent, int child) {
    List<AncestorBoundary> all = new ArrayList<>(ancestorsOf(parent));
    all.add(0, new AncestorBoundary(parent, (long) logs.get(parent).values().size()));
    ancestors.put(child, all);
  }

  private List<AncestorBoundary> ancestorsOf(int partition) {
    return ancestors.getOrDefault(partition, List.of());
  }

  /** The ancestors whose offsets are before their boundaries, the nearest first. */
  List<Integer> unpassed(int partition, IntToLongFunction offsets) {
    return ancestorsOf(partition).stream()
        .filter(each -> offsets.applyAsLong(each.getPartition()) < each.getOffset())
        .map(AncestorBoundary::getPartition)
        .toList();
  }

  /** The ancestors with whose member a partition stays. */
  List<Integer> anchors(int partition) {
    return unpassed(partition, each -> committed[each]);
  }

  private int rootOf(int partition) {
    return anchors(partition).stream().findFirst().map(this::rootOf).orElse(partition);
  }

  boolean isAllCommitted() {
    return IntStream.range(0, logs.size())
        .allMatch(p -> committed[p] == logs.get(p).values().size());
  }

  private void onTick() {
    members
        .values()
        .removeIf(member -> member.link == null && loop.wallClockMs() - member.seenMs > SESSION_MS);
    List<Member> all = List.copyOf(members.values());
    for (int p = 0; p < logs.size() && !all.isEmpty(); p++) {
      int partition = p;
      Member wanted = all.get((ancestors.isEmpty() ? p : rootOf(p) + 1) % all.size());
      Member owner =
          all.stream().filter(each -> each.owned.contains(partition)).findAny().orElse(wanted);
      if (owner.link != null && owner == wanted) {
        owner.link.read(partition);
      } else if (owner.link != null) {
        owner.link.revoke(partition);
      }
    }
  }

  private void commit(List<CommitPosition> offsets) {
    offsets.forEach(each -> committed[each.getPartition()] = each.getOffset());
    offsets.forEach(each -> onCommit.accept(each.getPartition(), each.getOffset()));
  }

  private SpecificRecord transact(ProduceTransaction request) {
    long id = request.getRequestId();
    String last = lastCommitIds.getOrDefault(request.getTransactionalId(), "");
    Member member = members.get(request.getMemberId());
    List<PlainRecord> records =
        request.getTopics().stream().flatMap(topic -> topic.getRecords().stream()).toList();
    if (request.getCommitId().isEmpty() || request.getCommitId().equals(last)) {
      return new TransactionProduced(id, List.of(), !request.getCommitId().isEmpty(), last);
    } else if (!last.equals(request.getPreviousCommitId())) {
      return refusal(id, ErrorCode.PRODUCER_FENCED);
    } else if (records.stream().anyMatch(record -> text(record.getValue()).equals(INVALID))) {
      return refusal(id, ErrorCode.INVALID_RECORD);
    } else if (member == null) {
      return refusal(id, ErrorCode.UNKNOWN_MEMBER_ID);
    } else if (member.epoch != request.getMemberEpoch() || !member.owns(request.getOffsets())) {
      return refusal(id, ErrorCode.ILLEGAL_GENERATION);
    }
    records.forEach(
        record ->
            outputs
                .computeIfAbsent(text(record.getKey()), key -> new ArrayList<>())
                .add(text(record.getValue())));
    commit(request.getOffsets());
    lastCommitIds.put(request.getTransactionalId(), request.getCommitId());
    return new TransactionProduced(id, List.of(), false, request.getCommitId());
  }

  private static String text(ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
  }

  /** The network of one process. */
  final class Host implements Wire.Opener {
    private final BooleanSupplier stalls;
    private long downUntilMs;

    Host(BooleanSupplier stalls) {
      this.stalls = stalls;
    }

    boolean isConnected() {
      return !own().isEmpty();
    }

    /** Cuts its connections and refuses new ones for a time; with 0, only cuts some. */
    void disconnect(long forMs) {
      downUntilMs = loop.wallClockMs() + forMs;
      own().stream().filter(link -> forMs > 0 || random.nextInt(3) > 0).forEach(Link::cut);
    }

    /** Removes its member from the group, which it learns only later. */
    void expel() {
      own().forEach(Link::expel);
    }

    private List<Link> own() {
      return links.stream().filter(link -> link.host == this).toList();
    }

    @Override
    public void open(BrokerAddress address, Wire.Events events) {
      loop.schedule(
          1,
          () -> {
            if (loop.wallClockMs() < downUntilMs) {
              events.onClosed("connection refused");
            } else {
              Link link = new Link(this, events);
              links.add(link);
              events.onOpen(link);
            }
          });
    }

    @Override
    public void close() {}
  }

  /** One connection, with one stream at most. */
  private final class Link implements Wire {
    private final Host host;
    private final Wire.Events events;
    private final Map<Integer, Long> reading = new TreeMap<>();
    private final Set<Integer> revoked = new TreeSet<>();
    private final Set<Integer> paused = new TreeSet<>();
    private final ArrayDeque<SpecificRecord> inbound = new ArrayDeque<>();
    private final ArrayDeque<SpecificRecord> outbound = new ArrayDeque<>();
    private Member member;
    private int streamId;
    private long creditBytes;
    private long silentUntilMs;
    private boolean wantsAncestors;

    Link(Host host, Wire.Events events) {
      this.host = host;
      this.events = events;
    }

    @Override
    public void send(SpecificRecord message) {
      pass(inbound, message, 0, this::receive);
    }

    private void tell(SpecificRecord message) {
      pass(outbound, message, Math.max(0, silentUntilMs - loop.wallClockMs()), events::onMessage);
    }

    private void pass(
        ArrayDeque<SpecificRecord> line,
        SpecificRecord message,
        long delayMs,
        Handler<SpecificRecord> receiver) {
      line.add(message);
      loop.schedule(
          delayMs + random.nextInt(15),
          () -> {
            if (links.contains(this)) {
              receiver.handle(line.remove());
            }
          });
    }

    private void receive(SpecificRecord message) {
      if (message instanceof Hello hello) {
        wantsAncestors = hello.getFeatures().contains(Features.SPLITS);
        tell(new Welcome(1, "model", 0, "test", 1 << 20, Features.REQUIRED));
      } else if (message instanceof Ping ping) {
        tell(new Pong(ping.getNonce()));
      } else if (message instanceof ListOffsets request) {
        tell(new OffsetsListed(request.getRequestId(), List.of()));
      } else if (message instanceof Subscribe request) {
        streamId = request.getStreamId();
        creditBytes = request.getCreditBytes();
        join(request.getMemberId());
        tell(new Subscribed(streamId, List.of()));
      } else if (message instanceof Unsubscribe) {
        members.remove(member.id);
        member = null;
      } else if (message instanceof Credit credit) {
        creditBytes += credit.getBytes();
      } else if (message instanceof Pause pause) {
        pause.getPartitions().forEach(each -> paused.add(each.getPartition()));
      } else if (message instanceof Resume resume) {
        resume.getPartitions().forEach(each -> paused.remove(each.getPartition()));
      } else if (message instanceof Released released) {
        released.getPartitions().stream()
            .map(StreamPartition::getPartition)
            .filter(revoked::remove)
            .forEach(member.owned::remove);
      } else if (message instanceof Commit request) {
        tell(answer(request));
      } else if (message instanceof ProduceTransaction request) {
        // A broker that stalls carries it out late, even if the connection is gone by then.
        loop.schedule(
            random.nextInt(host.stalls.getAsBoolean() ? 1_500 : 40), () -> tell(transact(request)));
      } else if (message instanceof Seek request) {
        tell(answer(request));
      }
    }

    private void join(String id) {
      member = members.computeIfAbsent(id, Member::new);
      member.link = this;
      reading.clear();
      revoked.clear();
    }

    private SpecificRecord answer(Commit request) {
      if (!member.owns(request.getOffsets())) {
        return refusal(request.getRequestId(), ErrorCode.ILLEGAL_GENERATION);
      }
      commit(request.getOffsets());
      return new Committed(
          request.getRequestId(),
          streamId,
          request.getOffsets().stream()
              .map(
                  each ->
                      new CommittedPosition(
                          TOPIC, each.getPartition(), each.getOffset(), 0, "", 0, ""))
              .toList());
    }

    private SpecificRecord answer(Seek request) {
      if (!request.getOffsets().stream()
          .allMatch(each -> reading.containsKey(each.getPartition()))) {
        return refusal(request.getRequestId(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
      }
      request.getOffsets().forEach(each -> reading.put(each.getPartition(), each.getOffset()));
      return new Sought(
          request.getRequestId(), streamId, reading.keySet().stream().map(this::position).toList());
    }

    private Position position(int partition) {
      return new Position(TOPIC, TOPIC_ID, partition, reading.get(partition), 0);
    }

    private void read(int partition) {
      if (revoked.contains(partition) || !reading.keySet().containsAll(anchors(partition))) {
        return;
      } else if (reading.putIfAbsent(partition, committed[partition]) == null) {
        member.owned.add(partition);
        paused.remove(partition);
        tell(new Assigned(streamId, member.id, member.epoch, List.of(position(partition))));
        if (wantsAncestors && ancestors.containsKey(partition)) {
          tell(new PartitionAncestors(streamId, TOPIC, partition, ancestorsOf(partition)));
        }
      }
      if (!unpassed(partition, each -> reading.getOrDefault(each, Long.MAX_VALUE)).isEmpty()) {
        return;
      }
      for (ByteBuffer batch : logs.get(partition).batches()) {
        long from = reading.get(partition);
        long next = BatchHeader.nextOffset(batch, 0);
        if (next > from && creditBytes > 0 && !paused.contains(partition)) {
          long bytes = batch.remaining();
          tell(
              new Records(
                  streamId,
                  TOPIC,
                  TOPIC_ID,
                  partition,
                  from,
                  next,
                  0,
                  next - from,
                  bytes,
                  false,
                  batch.duplicate()));
          reading.put(partition, next);
          creditBytes -= bytes;
        }
      }
    }

    private void revoke(int partition) {
      if (reading.containsKey(partition)) {
        List<Integer> family =
            reading.keySet().stream()
                .filter(each -> each == partition || anchors(each).contains(partition))
                .toList();
        family.forEach(reading::remove);
        revoked.addAll(family);
        tell(
            new Revoked(
                streamId,
                family.stream().map(each -> new StreamPartition(TOPIC, each)).toList(),
                60_000,
                false));
      } else if (!revoked.contains(partition)) {
        member.owned.remove(partition);
      }
    }

    private void expel() {
      if (member != null) {
        silentUntilMs = loop.wallClockMs() + random.nextInt(300);
        tell(
            new Revoked(
                streamId,
                member.owned.stream().map(p -> new StreamPartition(TOPIC, p)).toList(),
                0,
                true));
        members.remove(member.id);
        join(member.id);
      }
    }

    private void cut() {
      close();
      loop.schedule(random.nextInt(20), () -> events.onClosed("cut"));
    }

    @Override
    public void close() {
      if (links.remove(this) && member != null && member.link == this) {
        member.link = null;
        member.seenMs = loop.wallClockMs();
      }
    }

    @Override
    public void writeProduce(
        long requestId,
        String topic,
        int partition,
        int partitionCount,
        int acks,
        int timeoutMs,
        ByteBuffer batch) {
      throw new AssertionError("no batches are produced here");
    }

    @Override
    public void flush() {}

    @Override
    public boolean isWritable() {
      return true;
    }
  }

  private static Error refusal(long requestId, ErrorCode code) {
    return ModelBroker.error(requestId, new StreamException(code));
  }
}
