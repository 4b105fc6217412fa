package io.millrace.endpoint.session.search;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicId;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.group.OpaqueBytes;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** Any bytes as a cursor of rows, and as the keys in one. */
final class RowCursorsFuzzTest {
  private static final ClusterKey SECRET = new ClusterKey(OpaqueBytes.of(new byte[32]), 0);

  @FuzzTest
  void shouldSurviveAnyCursor(byte[] data) {
    OpaqueBytes key = OpaqueBytes.of(Arrays.copyOf(data, Math.min(data.length, 4_128)));
    OpaqueBytes after = OpaqueBytes.of(Arrays.copyOf(data, key.size() / 2));
    RowPosition position = new RowPosition(key, data.length, Optional.of(after));
    for (List<ClusterKey> secrets : List.of(List.<ClusterKey>of(), List.of(SECRET))) {
      RowCursors cursors = new RowCursors(new TopicId(1, 2), secrets);
      assertThat(cursors.parse(cursors.toText(position))).isEqualTo(position);
      try {
        RowPosition parsed = cursors.parse(Base64.getUrlEncoder().encodeToString(data));
        assertThat(cursors.parse(cursors.toText(parsed))).isEqualTo(parsed);
      } catch (StreamException e) {
        assertThat(e.code()).isEqualTo(ErrorCode.INVALID_RESUME_TOKEN);
      }
    }
  }
}
