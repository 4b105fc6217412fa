package io.millrace.backlog;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * The time and the brokers' work since the beginning of a load. Bytes are those of system calls,
 * whether or not they reach the disk.
 */
final class Meter {
  private final List<ProcessHandle> processes;
  private final double cpuBefore;
  private final double readBefore;
  private final double writtenBefore;
  private final Stopwatch watch;

  Meter(List<ProcessHandle> processes) throws IOException {
    this.processes = processes;
    this.cpuBefore = cpuSeconds();
    this.readBefore = counter("rchar: ");
    this.writtenBefore = counter("wchar: ");
    this.watch = new Stopwatch();
  }

  double seconds() {
    return watch.seconds();
  }

  double readBytes() throws IOException {
    return counter("rchar: ") - readBefore;
  }

  double writtenBytes() throws IOException {
    return counter("wchar: ") - writtenBefore;
  }

  /** The rate and the costs of delivering so many bytes. */
  Map<Figure, Double> delivered(long bytes) throws IOException {
    if (bytes <= 0) {
      throw new IllegalStateException("nothing was delivered during the measurement; raise SCALE");
    }
    return Map.of(
        Figure.RATE,
        bytes / 1e6 / seconds(),
        Figure.CPU,
        (cpuSeconds() - cpuBefore) * 1e9 / bytes,
        Figure.READ_PER_DELIVERED,
        readBytes() / bytes);
  }

  private double cpuSeconds() {
    return processes.stream()
        .mapToDouble(process -> process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3)
        .sum();
  }

  private long counter(String prefix) throws IOException {
    long sum = 0;
    for (ProcessHandle process : processes) {
      for (String line : Files.readAllLines(Path.of("/proc/" + process.pid() + "/io"))) {
        if (line.startsWith(prefix)) {
          sum += Long.parseLong(line.substring(prefix.length()));
        }
      }
    }
    return sum;
  }
}
