package io.millrace.benchmarks;

/** The quantities that the benchmarks measure. Less is better, except for the throughput. */
enum Measure {
  STARTUP("startup time", "s"),
  IN_SYNC("time until in sync", "s/GB"),
  ON_DISK("time until on disk", "s/GB"),
  NETWORK("network traffic", "kB/s"),
  CPU_SHARE("CPU time", "ms/s"),
  CPU_SHARE_WITHOUT_JIT("CPU time without the JIT compilers", "ms/s"),
  CPU("CPU time", "s/GB"),
  CPU_WITHOUT_JIT("CPU time without the JIT compilers", "s/GB"),
  CPU_PER_RECORD("CPU time", "µs/record"),
  P50("median latency", "ms"),
  P99("p99 latency", "ms"),
  MEMORY("resident memory", "MB"),
  THROUGHPUT("throughput", "records/s");

  final String label;
  final String unit;

  Measure(String label, String unit) {
    this.label = label;
    this.unit = unit;
  }
}
