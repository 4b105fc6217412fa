package io.millrace.record;

import io.millrace.model.ErrorCode;
import io.millrace.model.OutputState;
import io.millrace.model.StreamException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request to change an output, with the rule by which the key's latest record decides it. */
public sealed interface OutputChange {
  /**
   * The records to append; none if the change has nothing left to do.
   *
   * @param latest null if the key is absent
   * @throws StreamException if the change is refused
   */
  List<OutputRecord> after(@Nullable OutputRecord latest);

  /** The beginning of an attempt. */
  record Open() implements OutputChange {
    @Override
    public List<OutputRecord> after(@Nullable OutputRecord latest) {
      if (latest != null && !latest.isOpen() && latest.state() != OutputState.FAILED) {
        throw ended(latest);
      }
      return List.of(OutputRecord.first(OutputState.OPEN, OutputRecord.NO_VALUE));
    }
  }

  /**
   * Pieces of an attempt, of which the output may have some or all already.
   *
   * @param sequence the number of pieces before these
   * @param state the state after them
   * @param value that of the end, if the state is one
   */
  record Write(
      long epoch, long sequence, List<ByteBuffer> pieces, OutputState state, ByteBuffer value)
      implements OutputChange {
    public Write {
      if (epoch < 0 || sequence < 0) {
        throw invalid("epoch and sequence must be 0 or more; open the output to get its epoch");
      } else if (state == OutputState.CANCELLED || state == OutputState.EXPIRED) {
        throw invalid("a writer's state is open, finished or failed");
      } else if (state == OutputState.OPEN && value.hasRemaining()) {
        throw invalid("value belongs to the state finished or failed; other content is a piece");
      }
    }

    @Override
    public List<OutputRecord> after(@Nullable OutputRecord latest) {
      if (latest == null) {
        throw fenced("the output was erased, has expired, or was never opened");
      } else if (latest.epoch() != epoch) {
        throw fenced("the output has epoch %s, not %s".formatted(latest.epoch(), epoch));
      }
      long stored = latest.sequence() - sequence;
      boolean isStored =
          state == OutputState.OPEN
              ? stored >= pieces.size()
              : stored == pieces.size() && state == latest.state();
      if (isStored) {
        return List.of();
      } else if (!latest.isOpen()) {
        // The job of a failed output is not done, which OUTPUT_ENDED would tell its worker.
        throw latest.state() == OutputState.FAILED
            ? fenced("the output has failed")
            : ended(latest);
      } else if (stored < 0 || stored > pieces.size()) {
        throw new StreamException(
            ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
            "sequence is %s, but the output has %s pieces".formatted(sequence, latest.sequence()));
      }
      List<OutputRecord> records = new ArrayList<>();
      long count = latest.sequence();
      for (ByteBuffer piece : pieces.subList((int) stored, pieces.size())) {
        records.add(
            new OutputRecord(OutputRecord.UNWRITTEN, OutputState.OPEN, epoch, ++count, piece));
      }
      if (state != OutputState.OPEN) {
        records.add(new OutputRecord(OutputRecord.UNWRITTEN, state, epoch, count, value));
      }
      return List.copyOf(records);
    }
  }

  /** The end of an output that nobody wants any more. */
  record Cancel() implements OutputChange {
    @Override
    public List<OutputRecord> after(@Nullable OutputRecord latest) {
      if (latest == null) {
        return List.of(OutputRecord.first(OutputState.CANCELLED, OutputRecord.NO_VALUE));
      }
      return latest.isOpen()
          ? List.of(latest.end(OutputState.CANCELLED, OutputRecord.NO_VALUE))
          : List.of();
    }
  }

  /**
   * The end of a dead letter's output. It repeats an earlier failure, so that an opening fails
   * whose delivery was checked before the job died.
   */
  record Abandon(ByteBuffer reason) implements OutputChange {
    @Override
    public List<OutputRecord> after(@Nullable OutputRecord latest) {
      if (latest == null) {
        return List.of(OutputRecord.first(OutputState.FAILED, reason));
      }
      return switch (latest.state()) {
        case OPEN -> List.of(latest.end(OutputState.FAILED, reason));
        case FAILED -> List.of(latest.end(OutputState.FAILED, latest.value()));
        case FINISHED, CANCELLED, EXPIRED -> List.of();
      };
    }
  }

  private static StreamException ended(OutputRecord latest) {
    return new StreamException(
        ErrorCode.OUTPUT_ENDED, "the output is " + latest.state().text() + "; stop writing it");
  }

  private static StreamException fenced(String cause) {
    return new StreamException(ErrorCode.OUTPUT_FENCED, cause + "; stop writing it");
  }

  private static StreamException invalid(String text) {
    return new StreamException(ErrorCode.INVALID_REQUEST, text);
  }
}
