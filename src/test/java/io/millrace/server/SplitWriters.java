package io.millrace.server;

import static io.millrace.server.SplitSituation.STALE_WRITER;
import static io.millrace.server.SplitSituation.STORED_BATCH_RETRIED;
import static io.millrace.server.SplitSituation.UNSTORED_BATCH_RETRIED;
import static io.millrace.server.SplitSituation.WRITER_FENCED;
import static io.millrace.server.SplitSituation.WRITER_TWO_SPLITS_BEHIND;

import io.millrace.client.DialingClients.Peer;
import io.millrace.client.DialingClients.Socket;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.Transaction;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.MessageCodec;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Error;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.Ping;
import io.millrace.protocol.stream.message.Pong;
import io.millrace.protocol.stream.message.ProducePlaced;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.ProduceRound;
import io.millrace.protocol.stream.message.Produced;
import io.millrace.protocol.stream.message.RoundBatch;
import io.millrace.protocol.stream.message.RoundProduced;
import io.millrace.server.KeyedRecords.Outcome;
import io.millrace.server.KeyedRecords.Written;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.avro.specific.SpecificRecord;
import org.jspecify.annotations.Nullable;

/**
 * The writers of a {@link SplitWorld}, each with keys of its own. Four are Java producers: a busy
 * one, one that sleeps through the splits, one with acks=0, and one with transactions. Two send
 * plain records, which the node places, with and without acknowledgements.
 */
final class SplitWriters {
  private static final int KEYS = 6;
  private static final long MAX_PAUSE_MS = 2_000;

  private final SplitWorld split;
  private final OperatorWorld world;
  private final MessageCodec codec = new MessageCodec(DecodeLimits.DEFAULT);
  private final List<ClientMachine> machines = new ArrayList<>();
  private final JavaWriter sleeper;
  private final List<Runnable> busy;
  private int unanswered;
  private boolean areWriting;

  SplitWriters(SplitWorld split) {
    this.split = split;
    this.world = split.world;
    this.sleeper = new JavaWriter("sleeper", true);
    this.busy =
        List.of(
            new JavaWriter("java", true)::write,
            new JavaWriter("unacked", false)::write,
            new JavaWriter("atomic", true)::writeTransaction,
            new PlainWriter("plain", true)::write,
            new PlainWriter("silent", false)::write);
    world.every(10, this::write);
  }

  private void write() {
    for (Runnable writer : busy) {
      if (areWriting && world.random().nextInt(writer == busy.get(0) ? 3 : 10) == 0) {
        writer.run();
      }
    }
  }

  void setWriting(boolean writing) {
    areWriting = writing;
  }

  /** Lets the busy writers send at once. */
  void burst() {
    if (areWriting) {
      busy.forEach(Runnable::run);
    }
  }

  void wakeSleeper() {
    writeSome(sleeper);
  }

  /** Sends a few records from a new producer. */
  void addWriter() {
    writeSome(new JavaWriter("java", true));
  }

  private void writeSome(JavaWriter writer) {
    for (int i = 0; i < KEYS; i++) {
      world.after(3L * i, writer::write);
    }
  }

  List<ClientMachine> machines() {
    return machines;
  }

  int unanswered() {
    return unanswered;
  }

  private ClientMachine newMachine() {
    ClientMachine machine = new ClientMachine(world);
    machines.add(machine);
    return machine;
  }

  /** Without faults, nothing but a fence could lose a record with acks=0. */
  private Written next(String writer, boolean isAcknowledged, boolean isOrdered) {
    Written record = split.records.next(writer + world.random().nextInt(KEYS), isOrdered);
    if (isAcknowledged) {
      unanswered++;
    } else if (split.isCalm) {
      record.outcome = Outcome.STORED;
    }
    return record;
  }

  private void onAnswer(Written record, Outcome outcome, long sentMs) {
    unanswered--;
    record.outcome = outcome;
    long tookMs = world.elapsedMs() - sentMs;
    world.check(
        !split.isCalm || (outcome == Outcome.STORED && tookMs <= MAX_PAUSE_MS),
        "ShortPause: %s is %s after %s ms",
        record,
        outcome,
        tookMs);
  }

  private SpecificRecord decode(byte[] frame) {
    return codec.decode(WireFormat.AVRO, ByteBuffer.wrap(frame));
  }

  private final class JavaWriter {
    private final String name;
    private final boolean isAcknowledged;
    private final Producer producer;

    /** The batches that were sent and not answered, with all their bytes. */
    private final Set<ByteBuffer> open = new HashSet<>();

    private boolean isInTransaction;

    JavaWriter(String name, boolean isAcknowledged) {
      this.name = name;
      this.isAcknowledged = isAcknowledged;
      ClientMachine machine = newMachine();
      Map<String, String> settings =
          Map.of(
              "acks", isAcknowledged ? "all" : "0",
              "batch.size", world.pick(List.of("120", "16384")),
              "linger.ms", world.pick(List.of("0", "20")));
      this.producer =
          split.clients.producer(
              machine.settings(settings), (host, peer) -> machine.dial(host, new Tap(peer, open)));
    }

    void write() {
      long sentMs = world.elapsedMs();
      for (int i = world.random().nextInt(2); i >= 0; i--) {
        Written record = next(name, isAcknowledged, isAcknowledged);
        producer.send(
            toSend(record),
            (stored, failure) -> {
              world.check(failure == null, "NothingStalls: %s failed: %s", record, failure);
              if (isAcknowledged) {
                onAnswer(record, Outcome.STORED, sentMs);
              }
            });
      }
    }

    void writeTransaction() {
      // A commit syncs its partitions, and a single node is to lose records in the end.
      if (isInTransaction || split.size == 1) {
        return;
      }
      isInTransaction = true;
      long sentMs = world.elapsedMs();
      List<Written> all = Stream.generate(() -> next(name, true, true)).limit(3).toList();
      producer
          .sendTransaction(Transaction.of(all.stream().map(SplitWriters::toSend).toList()))
          .onComplete(
              (stored, failure) -> {
                isInTransaction = false;
                Outcome outcome =
                    failure == null
                        ? Outcome.STORED
                        : outcomeOf(StreamException.of(failure).code().name());
                all.forEach(record -> onAnswer(record, outcome, sentMs));
              });
    }
  }

  private static ProducerRecord toSend(Written record) {
    return ProducerRecord.ofText(SplitWorld.TOPIC.value(), record.key, record.value());
  }

  private static Outcome outcomeOf(String error) {
    return error.equals(ErrorCode.UNKNOWN_OUTCOME.name()) ? Outcome.UNKNOWN : Outcome.REFUSED;
  }

  /** A listener on a producer's connection, which notes the situations that its batches meet. */
  private final class Tap implements Peer, Socket {
    private final Peer peer;
    private final Set<ByteBuffer> open;
    private final Map<Long, Attempt> attempts = new HashMap<>();
    private Socket socket;

    /**
     * @param isLateRetry whether an earlier attempt is unanswered, and a split has finished since
     */
    private record Attempt(ByteBuffer batch, int partitionCount, boolean isLateRetry) {}

    Tap(Peer peer, Set<ByteBuffer> open) {
      this.peer = peer;
      this.open = open;
    }

    @Override
    public void write(byte[] frame) {
      SpecificRecord request = decode(frame);
      if (request instanceof ProducePlaced one) {
        onSent(one.getRequestId(), one.getBatch(), one.getPartitionCount());
      } else if (request instanceof ProduceRound round) {
        long requestId = round.getRequestId();
        for (RoundBatch each : round.getBatches()) {
          onSent(requestId++, each.getBatch(), each.getPartitionCount());
        }
      }
      socket.write(frame);
    }

    private void onSent(long requestId, ByteBuffer batch, int partitionCount) {
      if (partitionCount > 0) {
        boolean isStale = split.topic().splits().isStale(partitionCount);
        attempts.put(requestId, new Attempt(batch, partitionCount, !open.add(batch) && isStale));
      }
    }

    @Override
    public void onFrame(byte[] frame) {
      SpecificRecord answer = decode(frame);
      if (answer instanceof Error) {
        world.note("a producer gets %s", answer);
      }
      if (answer instanceof Produced stored) {
        onStored(stored.getRequestId());
      } else if (answer instanceof RoundProduced stored) {
        stored.getBatches().forEach(each -> onStored(each.getRequestId()));
      } else if (answer instanceof Error error && attempts.containsKey(error.getRequestId())) {
        Attempt attempt = answered(error.getRequestId());
        boolean isStale = error.getName().equals(ErrorCode.STALE_PARTITION_COUNT.name());
        int count = split.topic().partitions().size();
        split.reach(WRITER_FENCED, error.getName().equals(ErrorCode.SPLIT_IN_PROGRESS.name()));
        split.reach(STALE_WRITER, isStale);
        split.reach(UNSTORED_BATCH_RETRIED, isStale && attempt.isLateRetry);
        split.reach(WRITER_TWO_SPLITS_BEHIND, isStale && 4 * attempt.partitionCount <= count);
      }
      peer.onFrame(frame);
    }

    private void onStored(long requestId) {
      if (attempts.containsKey(requestId)) {
        split.reach(STORED_BATCH_RETRIED, answered(requestId).isLateRetry);
      }
    }

    private Attempt answered(long requestId) {
      Attempt attempt = attempts.remove(requestId);
      open.remove(attempt.batch);
      return attempt;
    }

    @Override
    public void onOpen(Socket opened) {
      socket = opened;
      peer.onOpen(this);
    }

    @Override
    public void onClosed() {
      peer.onClosed();
    }

    @Override
    public void close() {
      socket.close();
    }
  }

  /** A client that sends one record after the other, waits for no answer, and never retries. */
  private final class PlainWriter implements Peer {
    private final String name;
    private final boolean isAcknowledged;
    private final ClientMachine machine = newMachine();
    private final Map<Long, Sent> waiting = new LinkedHashMap<>();
    private @Nullable Socket socket;

    private record Sent(Written record, long atMs) {}

    PlainWriter(String name, boolean isAcknowledged) {
      this.name = name;
      this.isAcknowledged = isAcknowledged;
      dial();
    }

    private void dial() {
      machine.dial(ClientMachine.hostOf(world.pick(world.nodes())), this);
    }

    @Override
    public void onOpen(Socket opened) {
      socket = opened;
      send(new Hello(1, 1, name, List.of()));
    }

    private void send(SpecificRecord message) {
      ByteBuf frame = Unpooled.buffer();
      codec.encode(WireFormat.AVRO, message, frame);
      socket.write(ByteBufUtil.getBytes(frame));
    }

    void write() {
      if (socket != null) {
        Written record = next(name, isAcknowledged, true);
        if (isAcknowledged) {
          waiting.put((long) record.number, new Sent(record, world.elapsedMs()));
        }
        send(
            new ProduceRecords(
                (long) record.number,
                SplitWorld.TOPIC.value(),
                List.of(SessionFixture.plain(record.key, record.value())),
                isAcknowledged ? -1 : 0,
                0));
      }
    }

    @Override
    public void onFrame(byte[] frame) {
      SpecificRecord message = decode(frame);
      if (message instanceof Produced stored) {
        finish(stored.getRequestId(), Outcome.STORED);
      } else if (message instanceof Error error && waiting.containsKey(error.getRequestId())) {
        finish(error.getRequestId(), outcomeOf(error.getName()));
      } else if (message instanceof Ping) {
        send(new Pong(0L));
      }
    }

    private void finish(long requestId, Outcome outcome) {
      Sent sent = waiting.remove(requestId);
      onAnswer(sent.record, outcome, sent.atMs);
    }

    @Override
    public void onClosed() {
      socket = null;
      List.copyOf(waiting.keySet()).forEach(id -> finish(id, Outcome.UNKNOWN));
      world.after(50, this::dial);
    }
  }
}
