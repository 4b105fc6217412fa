package io.millrace.filter;

import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordReader;

/**
 * The maker of a scan's result, for a reader that gets something else than its matches.
 *
 * <p>Threading: the thread of the scan.
 */
public interface ScanOutput {
  /**
   * Adds at most one record for the next one of the scan, at the same offset.
   *
   * @param stored the record with the parts that the query hides
   * @param matches whether the record has passed the query
   */
  void appendTo(
      RecordBatchBuilder batch, RecordReader stored, RecordFields record, boolean matches);
}
