package io.millrace.backlog;

/** A column of the results. */
enum Figure {
  RATE("MB/s"),
  COPY_RATE("MB/s until the last copy"),
  DISK_RATE("MB/s until on disk"),
  SECONDS("seconds"),
  CPU("broker CPU s/GB"),
  READ_PER_DELIVERED("bytes read per byte delivered"),
  WRITTEN("GB written"),
  LOG_SIZE("largest log size, GB"),
  WRITER_P50("writer p50 ms"),
  WRITER_P99("writer p99 ms"),
  QUIET_P50("quiet client p50 ms"),
  QUIET_P99("quiet client p99 ms");

  final String label;

  Figure(String label) {
    this.label = label;
  }
}
