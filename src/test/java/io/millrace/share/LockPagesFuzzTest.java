package io.millrace.share;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.share.SharePage;
import io.millrace.testing.SimulatedTime;
import java.util.List;

/** Any bytes as a page of locks. */
final class LockPagesFuzzTest {
  @FuzzTest
  void shouldKeepEveryRecordLockedOrRefuseThePage(byte[] input) {
    LockPages pages = new LockPages(SimulatedTime.startingAt(SimulatedTime.EPOCH_MS), 0);
    Locks locks = new Locks(pages::onChanged);
    locks.put(new Locks.Lock(0, 99, 1, false, null, true, 1, 1, true));
    try {
      pages.load(
          "q", List.of(new SharePage(SharePage.FIRST_OF_LOCKS, OpaqueBytes.of(input))), locks);
      assertThat(locks.all().stream().mapToLong(Locks.Lock::length).sum()).isEqualTo(100);
    } catch (StreamException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.CORRUPT_MESSAGE);
    }
  }
}
