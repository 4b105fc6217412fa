package io.millrace.cli.input;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.ByteArrayInputStream;

/** Any bytes as an Avro data file are read, or refused with a code. */
final class AvroFileFuzzTest {
  @FuzzTest
  void shouldReadOrRefuseAFile(byte[] data) {
    try {
      AvroRecords file =
          new AvroRecords(new ByteArrayInputStream(data), new RecordKey.None(), 1_000);
      // A file may have any number of values without bytes.
      InputRecord record = file.next();
      while (record != null && record.line() < 100) {
        assertThat(record.value().remaining()).isBetween(1, 1_000);
        record = file.next();
      }
    } catch (StreamException refused) {
      assertThat(refused.code()).isIn(ErrorCode.INVALID_RECORD, ErrorCode.MESSAGE_TOO_LARGE);
    }
  }
}
