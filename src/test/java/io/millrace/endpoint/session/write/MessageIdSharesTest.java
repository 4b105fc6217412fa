package io.millrace.endpoint.session.write;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.endpoint.session.write.MessageIdShares.Share;
import org.junit.jupiter.api.Test;

class MessageIdSharesTest {
  @Test
  void shouldRefillASubjectsShareOverTheWindow() {
    // given
    MessageIdShares shares = new MessageIdShares(4);
    Share ann = new Share("shop", "ann", 1);
    shares.take(ann, 4, 0);

    // when
    shares.take(new Share("blog", "ann", 1), 4, 0);
    shares.take(ann, 1, 500_000);
    shares.take(ann, 1, 500_000);

    // then
    assertThatThrownBy(() -> shares.take(ann, 1, 500_000))
        .hasMessageContaining("its 4 message ids");
  }
}
