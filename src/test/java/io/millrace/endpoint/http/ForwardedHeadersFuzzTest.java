package io.millrace.endpoint.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.millrace.endpoint.HttpPeer;
import io.millrace.model.system.IpAddresses;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Any text in the forwarding headers. */
final class ForwardedHeadersFuzzTest {
  private static final TrustedProxies PROXIES = TrustedProxiesTest.trusting("10.0.0.0/8");

  @FuzzTest
  void shouldIgnoreWhatAClientHasWritten(byte[] data) {
    String text = new String(data, StandardCharsets.ISO_8859_1);
    assertThat(
            IpAddresses.parse(PROXIES.peerOf("10.0.0.2", false, name -> List.of(text)).address()))
        .isPresent();
    assertThat(PROXIES.peerOf("10.0.0.2", false, name -> List.of(text + ", 192.0.2.7")))
        .isEqualTo(new HttpPeer("192.0.2.7", false));
  }
}
