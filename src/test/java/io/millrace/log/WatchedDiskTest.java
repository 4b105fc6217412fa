package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.status.DiskLatency;
import io.millrace.testing.SimulatedTime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchedDiskTest {
  private final SimulatedTime time = SimulatedTime.startingAt(0);
  private final List<DiskLatency> duringCalls = new ArrayList<>();
  private final WatchedDisk disk = new WatchedDisk(new SlowDisk(), time);
  private long callMs;
  private boolean fails;
  @TempDir private Path folder;

  private final class SlowDisk extends ForwardingDisk {
    SlowDisk() {
      super(new NioDisk());
    }

    private void pass() throws IOException {
      time.runMs(callMs);
      duringCalls.add(disk.latency());
      if (fails) {
        throw new IOException("broken");
      }
    }

    @Override
    public DiskFile open(Path file, boolean writable) throws IOException {
      return new ForwardingFile(super.open(file, writable)) {
        @Override
        public void write(ByteBuffer source, long position) throws IOException {
          pass();
        }

        @Override
        public void sync() throws IOException {
          pass();
        }
      };
    }
  }

  private void sync(long... durationsMs) throws IOException {
    try (DiskFile file = disk.open(folder.resolve("segment"), true)) {
      for (long ms : durationsMs) {
        callMs = ms;
        file.sync();
      }
    }
  }

  @Test
  void shouldShowTheAgeOfARunningWriteAndFsync() throws IOException {
    // given
    callMs = 700;

    // when
    disk.probe(folder);

    // then
    assertThat(duringCalls).containsExactly(new DiskLatency(0, 700, 0), new DiskLatency(700, 0, 0));
    assertThat(disk.latency().runningMs()).isZero();
  }

  @Test
  void shouldForgetACallThatFailed() {
    // given
    fails = true;

    // when
    assertThatThrownBy(() -> disk.probe(folder)).hasMessage("broken");
    assertThatThrownBy(() -> sync(1)).hasMessage("broken");
    time.runMs(1_000);

    // then
    assertThat(disk.latency().runningMs()).isZero();
  }

  @Test
  void shouldKnowTheQuickestFsyncsOfTheLastSeconds() throws IOException {
    for (int second = 0; second < 5; second++) {
      sync(300, 2, 300, 300);
      time.runMs(1_000);
    }
    assertThat(disk.latency().quickestSyncMs()).as("beside large ones").isEqualTo(2);

    sync(1_000, 1_000);
    assertThat(disk.latency().quickestSyncMs()).as("after a hiccup").isEqualTo(2);

    sync(1_000);
    assertThat(disk.latency().quickestSyncMs()).isEqualTo(1_000);

    time.runMs(61_000);
    assertThat(disk.latency().quickestSyncMs()).as("when idle").isZero();
  }
}
