package io.millrace.endpoint.session.write;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.access.Identity;
import io.millrace.model.access.Principal;
import io.millrace.protocol.stream.message.PlainRecord;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageIdTest {
  @Test
  void shouldKeepTheStampThatLogsHaveStored() {
    // given
    MessageId id = MessageId.of(Identity.of(Principal.ANONYMOUS), "payment-17");
    PlainRecord record = new PlainRecord(null, UTF_8.encode("paid"), List.of(), null, null);

    // when
    ByteBuffer stamp = id.stamp(id.contentOf(List.of(record)), 0, 1).value();

    // then
    assertThat(UTF_8.decode(stamp).toString())
        .isEqualTo("1XYE9nFKXOpIeh1C_Ncz4mmt6fCTYFapKAAAAAAAA");
  }
}
