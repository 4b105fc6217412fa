package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.endpoint.ConnectionLimits;
import io.millrace.endpoint.HttpPeer;
import io.millrace.model.config.BrokerSettings;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TrustedProxiesTest {
  static TrustedProxies trusting(String ranges) {
    return new TrustedProxies(BrokerSettings.of(Map.of("http.trusted.proxies", ranges)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          10.0.0.2  | 192.0.2.7             | https       | 192.0.2.7            | true
          10.0.0.2  | 192.0.2.7:4711        | WSS         | 192.0.2.7            | true
          fd00::2   | [2001:db8::1]:4711    | https       | 2001:db8:0:0:0:0:0:1 | true
          10.0.0.2  | 192.0.2.7, 10.0.0.3   | https       | 192.0.2.7            | true
          10.0.0.2  | 127.0.0.1, 192.0.2.7  | https, http | 192.0.2.7            | false
          10.0.0.2  | 10.0.0.9;192.0.2.7    | https;http  | 192.0.2.7            | false
          10.0.0.2  | 192.0.2.7, unknown    | ''          | 10.0.0.2             | false
          10.0.0.2  | 127.0.0.1             | http        | 127.0.0.1            | false
          10.0.1.2  | 127.0.0.1             | https       | 10.0.1.2             | false
          127.0.0.1 | 192.0.2.7             | http        | 192.0.2.7            | false
          127.0.0.1 | ''                    | ''          | 127.0.0.1            | true
          """)
  void shouldBelieveOnlyWhatTrustedProxiesHaveAdded(
      String connected, String hops, String protocols, String client, boolean isConfidential) {
    // given: a semicolon separates repeated headers
    Map<String, String> headers = Map.of("X-Forwarded-For", hops, "X-Forwarded-Proto", protocols);

    // when
    HttpPeer peer =
        trusting("10.0.0.0/24, 127.0.0.1, fd00::/8")
            .peerOf(connected, false, name -> List.of(headers.get(name).split(";")));

    // then
    assertThat(peer).isEqualTo(new HttpPeer(client, isConfidential));
  }

  @Test
  void shouldTrustNobodyByDefault() {
    assertThat(new TrustedProxies(BrokerSettings.of(Map.of())).contains("127.0.0.1")).isFalse();
  }

  @Test
  void shouldRefuseAHostName() {
    assertThatThrownBy(() -> trusting("nginx"))
        .hasMessageContaining("http.trusted.proxies has 'nginx'");
  }

  @Test
  void shouldCountAConnectionForTheClientThatItServes() {
    // given
    ConnectionLimits limits =
        new ConnectionLimits(() -> BrokerSettings.of(Map.of("max.connections.per.ip", "1")));
    ConnectionLimits.Slot first = limits.openProxied();
    ConnectionLimits.Slot second = limits.openProxied();

    // when
    first.serve("192.0.2.7");
    second.serve("192.0.2.8");

    // then
    assertThatThrownBy(() -> second.serve("192.0.2.7"))
        .hasMessageContaining("max.connections.per.ip");
    first.serveNobody();
    second.serve("192.0.2.7");
    first.serve("192.0.2.8");
    assertThat(limits.openNow()).isEqualTo(2);
  }
}
