package io.millrace.endpoint.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.websocketx.extensions.WebSocketExtensionUtil;
import io.netty.handler.codec.http.websocketx.extensions.compression.PerMessageDeflateClientExtensionHandshaker;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageDeflaterTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "; client_max_window_bits",
        ";client_max_window_bits=8",
        "; client_max_window_bits = \"15\"",
        "; server_no_context_takeover; client_no_context_takeover",
        "; client_max_window_bits=99, permessage-deflate"
      })
  void shouldAcceptAValidOffer(String parameters) {
    assertThat(MessageDeflater.isOffered(List.of("permessage-deflate" + parameters))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "client_max_window_bits=7",
        "client_max_window_bits=16",
        "client_max_window_bits=09",
        "client_max_window_bits=",
        "client_max_window_bits=\"9",
        "client_max_window_bits; client_max_window_bits=9",
        "server_no_context_takeover=1",
        "other"
      })
  void shouldDeclineAnInvalidOffer(String parameters) {
    assertThat(MessageDeflater.isOffered(List.of("permessage-deflate; " + parameters))).isFalse();
  }

  @Test
  void shouldSuitNettysClientOnlyWithTheOptionsOfTheGuide() {
    // given
    var response = WebSocketExtensionUtil.extractExtensions(MessageDeflater.ACCEPTED).get(0);
    var advised = new PerMessageDeflateClientExtensionHandshaker(6, false, 15, true, true, 0);

    // when // then
    assertThat(advised.handshakeExtension(response)).isNotNull();
    assertThat(new PerMessageDeflateClientExtensionHandshaker(0).handshakeExtension(response))
        .isNull();
  }
}
