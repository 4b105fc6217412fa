package io.millrace.endpoint.session;

import static io.millrace.record.OutputRecord.NO_VALUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.OutputState;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.OutputEvents;
import io.millrace.protocol.stream.message.OutputPiece;
import io.millrace.protocol.stream.message.SubscribeOutput;
import io.millrace.record.OutputChange;
import io.millrace.record.OutputRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Random stories of one output: writers that are fenced and repeat themselves, cancellations, dead
 * letters, retention and erasure, with a reader that lags and reconnects.
 */
final class OutputFollowerPropertyTest {
  @Test
  void shouldShowOneWholeAttemptAndOneEnd() {
    // when
    Set<String> ends = new TreeSet<>();
    for (int seed = 0; seed < 5_000; seed++) {
      ends.add(new Story(seed).run());
    }

    // then
    assertThat(ends).containsExactly("cancelled", "expired", "failed", "finished");
  }

  private static final class Story {
    private final int seed;
    private final Random random;
    private final List<OutputRecord> log = new ArrayList<>();
    private final List<Long> epochs = new ArrayList<>();
    private final List<String> shown = new ArrayList<>();
    private int startOffset;
    private @Nullable OutputFollower follower;
    private long position;
    private long epoch = -1;
    private @Nullable String end;

    Story(int seed) {
      this.seed = seed;
      this.random = new Random(seed);
    }

    String run() {
      for (int step = 0; step < 60; step++) {
        act(random.nextInt(100));
      }
      apply(new OutputChange.Abandon(NO_VALUE));
      for (int step = 0; end == null && step <= log.size() + 1; step++) {
        read();
      }
      assertThat(end).as("the end of seed %s", seed).isNotNull();
      return Objects.requireNonNull(end);
    }

    private void act(int dice) {
      if (dice < 7) {
        apply(new OutputChange.Open());
      } else if (dice < 50) {
        write(dice < 9 ? OutputState.FINISHED : dice < 10 ? OutputState.FAILED : OutputState.OPEN);
      } else if (dice < 51) {
        apply(new OutputChange.Cancel());
      } else if (dice < 53) {
        startOffset += random.nextInt(log.size() - startOffset + 1);
      } else if (dice < 60) {
        follower = null;
      } else {
        read();
      }
    }

    private @Nullable OutputRecord latest() {
      return startOffset == log.size() ? null : log.getLast();
    }

    private void write(OutputState state) {
      if (epochs.isEmpty()) {
        return;
      }
      long own =
          random.nextBoolean() ? epochs.getLast() : epochs.get(random.nextInt(epochs.size()));
      long from = Math.max(0, log.getLast().sequence() + random.nextInt(-2, 2));
      List<ByteBuffer> pieces =
          LongStream.range(from, from + random.nextInt(4))
              .mapToObj(at -> StandardCharsets.UTF_8.encode(own + "/" + at))
              .toList();
      apply(new OutputChange.Write(own, from, pieces, state, NO_VALUE));
    }

    private void apply(OutputChange change) {
      List<OutputRecord> records;
      try {
        records = change.after(latest());
      } catch (StreamException refusal) {
        assertThat(refusal.retriable()).isFalse();
        return;
      }
      for (OutputRecord record : records) {
        OutputRecord at = record.writtenAt(log.size());
        log.add(
            new OutputRecord(at.offset(), at.state(), at.epoch(), at.sequence(), record.value()));
        if (at.isFirst()) {
          epochs.add(at.epoch());
        }
      }
    }

    private void read() {
      if (end != null) {
        return;
      } else if (follower == null) {
        SubscribeOutput asked =
            new SubscribeOutput(1, "t", "k", epoch, (long) shown.size(), false, 0, 0L, 0L);
        follower = new OutputFollower(asked, this::onEvents);
        position = follower.begin(latest(), log.size());
      } else if (position < startOffset) {
        position = startOffset;
        follower.onRemoved(position);
      } else if (position < log.size()) {
        follower.onRecord(log.get((int) position++));
        follower.flush();
      }
    }

    private void onEvents(OutputEvents events) {
      assertThat(end).as("an event after the end of seed %s", seed).isNull();
      if (events.getEpoch() != epoch) {
        epoch = events.getEpoch();
        shown.clear();
      }
      for (OutputPiece piece : events.getPieces()) {
        String text = StandardCharsets.UTF_8.decode(piece.getValue().duplicate()).toString();
        assertThat(text).as("seed %s", seed).isEqualTo(epoch + "/" + shown.size());
        shown.add(text);
      }
      if (events.getState().equals("expired")) {
        assertThat(startOffset).as("the removed records of seed %s", seed).isPositive();
        end = events.getState();
      } else if (!events.getState().equals("open")) {
        long pieces =
            log.stream()
                .filter(one -> one.epoch() == epoch && one.isOpen() && !one.isFirst())
                .count();
        assertThat((long) shown.size()).as("seed %s", seed).isEqualTo(pieces);
        end = events.getState();
      }
    }
  }
}
