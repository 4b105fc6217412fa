package io.millrace.endpoint.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ChangePreview.Counts;
import io.millrace.model.ErrorCode;
import io.millrace.model.OffsetResult;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareCounts;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The counts of a queue's reset, from the few records that its leader lists. */
final class GroupEffectsTest {
  private static final long SCANNED = 10_000;
  private static final long WRITTEN = 10_050;
  private static final OffsetResult LOG = new OffsetResult(ErrorCode.NONE, "", 0, 0, 0, 100, 0);

  /** A queue whose records from offset 2,000 to 5,000 are scheduled, as listed from an offset. */
  private static ShareStatus listedFrom(long offset) {
    List<Run> runs = new ArrayList<>();
    LongStream.concat(LongStream.range(2_000, 5_000), LongStream.range(SCANNED, WRITTEN))
        .filter(each -> each >= offset)
        .limit(ShareInspection.MAX_RECORDS)
        .forEach(each -> runs.add(new Run(each, each, RecordState.UNREAD, 0)));
    ShareCounts counts = new ShareCounts(WRITTEN - SCANNED, 0, 0, 3_000, 0, 0);
    return new ShareStatus(
        ErrorCode.NONE, "", 2_000, SCANNED, WRITTEN, -1, -1, counts, Map.of(), runs, 0);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 6900, 0, true", // The log begins at 100.
    "2500, 5000, 500, true",
    "3500, 5500, 2000, false", // In truth 5,000 and 1,500.
    "4500, 5000, 2500, true",
    "9000, 1000, 3000, true",
    "10020, 0, 3020, true"
  })
  void shouldCountWhatRunsAgainAndWhatIsDropped(
      long to, long finished, long unfinished, boolean isExact) {
    // when
    Counts counts = GroupEffects.ofQueue(listedFrom(0), listedFrom(to), to, LOG);

    // then
    assertThat(counts).isEqualTo(new Counts(finished, unfinished, 0, 0, isExact));
  }
}
