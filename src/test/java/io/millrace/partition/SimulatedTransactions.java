package io.millrace.partition;

import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ErrorCode;
import io.millrace.record.BatchHeader;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.SimulatedTime;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.function.Consumer;

/**
 * A producer with one transaction after the other, and its coordinator, which decides and sends the
 * marker until it is taken. Copies of old batches and markers may arrive at any time.
 */
final class SimulatedTransactions {
  private static final long TIMEOUT_NANOS = 1_500 * SimulatedTime.MS;
  private static final int PACE_MS = 60;

  private final ReplicationWorld world;
  private final long producerId;
  private final Random random;
  private int epoch;
  private int batches;
  private int toWrite;
  private int attempts;
  private int attempt;
  private boolean stopped;

  SimulatedTransactions(ReplicationWorld world, long producerId) {
    this.world = world;
    this.producerId = producerId;
    this.random = world.time().random();
  }

  void stop() {
    stopped = true;
  }

  void begin() {
    if (!stopped) {
      batches = 0;
      attempts = 0;
      toWrite = 1 + random.nextInt(4);
      write();
    }
  }

  private void write() {
    ByteBuffer batch = TestBatches.transactional(1, producerId, epoch, batches);
    send(batch, AppendOrigin.VERIFIED_CLIENT, this::written);
  }

  private void written(ErrorCode error) {
    if (error == ErrorCode.NONE) {
      batches++;
    }
    if (error != ErrorCode.NONE && (++attempts > 20 || random.nextInt(10) == 0)) {
      end(false); // Whether its last batch is there or still comes, nobody knows.
    } else if (batches == toWrite) {
      end(random.nextInt(3) > 0);
    } else {
      later(this::write);
    }
  }

  private void end(boolean isCommit) {
    world.transactions().decide(producerId, epoch, isCommit, batches);
    epoch++;
    mark(isCommit);
  }

  private void mark(boolean isCommit) {
    ByteBuffer marker =
        new TransactionMarker(producerId, (short) epoch, isCommit, 0)
            .toBatch(world.time().wallClockMs());
    send(
        marker,
        AppendOrigin.MARKER,
        error -> later(error == ErrorCode.NONE ? this::begin : () -> mark(isCommit)));
  }

  private void later(Runnable what) {
    world.time().after(world.time().between(0, PACE_MS), what);
  }

  private void send(ByteBuffer batch, AppendOrigin origin, Consumer<ErrorCode> onAnswer) {
    int mine = ++attempt;
    byte[] bytes = new byte[BatchHeader.sizeBytes(batch, 0)];
    batch.get(0, bytes);
    Consumer<ErrorCode> once =
        error -> {
          if (mine == attempt) {
            attempt++;
            onAnswer.accept(error);
          }
        };
    world.produce(bytes, Acks.ALL, origin, once);
    world.time().after(TIMEOUT_NANOS, () -> once.accept(ErrorCode.REQUEST_TIMED_OUT));
  }
}
