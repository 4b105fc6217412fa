package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cluster.ClusterTls;
import io.millrace.log.ManualTime;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.testing.LogLines;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import java.security.cert.X509Certificate;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenerTlsTest {
  private static SettingValues settings(String certificate, String owner, String form) {
    return BrokerSettings.of(
        Map.of(
            "http.tls.enable",
            "true",
            "tls.certificate.file",
            TestTls.pem(certificate, "cert"),
            "tls.key.file",
            TestTls.pem(owner, form)));
  }

  @ParameterizedTest
  @CsvSource({"rsa, pkcs1", "server, sec1", "server, key"})
  void shouldTakeKeysInEachForm(String owner, String form) throws Exception {
    // given
    NetServerOptions options = new NetServerOptions();

    // when
    ListenerTls.apply(settings(owner, owner, form), ListenerSettings.HTTP_TLS_ENABLE, options);

    // then
    assertThat(((PemKeyCertOptions) options.getKeyCertOptions()).loadKeyStore(null).size()).isOne();
  }

  @ParameterizedTest
  @CsvSource({
    "client, server, sec1, does not belong to the first certificate",
    "server, rsa, pkcs1, does not belong to the first certificate",
    "server, server, encrypted, encrypted.pem' is encrypted",
    "ed25519, ed25519, key, expected RSA or EC"
  })
  void shouldSayWhyAKeyCannotBeUsed(String certificate, String owner, String form, String reason) {
    assertThatThrownBy(() -> ListenerTls.keyPair(settings(certificate, owner, form)))
        .hasMessageContaining(reason);
  }

  @Test
  void shouldRefuseATraditionalKeyOfAnotherCertificateBetweenNodes() {
    // given
    SettingValues settings =
        BrokerSettings.of(
            Map.of(
                "node.id",
                "1",
                "cluster.tls.certificate",
                TestTls.pem("cluster-node-1", "cert"),
                "cluster.tls.key",
                TestTls.pem("server", "sec1"),
                "cluster.tls.ca",
                TestTls.pem("cluster-ca", "cert")));

    // when // then
    assertThatThrownBy(() -> ClusterTls.of(settings))
        .hasMessageContaining(
            "cluster.tls.key '%s' does not belong", TestTls.pem("server", "sec1"));
  }

  @Test
  void shouldWarnOnceBeforeAndOnceAfterTheCertificateHasExpired() {
    // given
    X509Certificate certificate =
        ListenerTls.keyPair(settings("server", "server", "key")).certificate("");
    ManualTime time = new ManualTime();
    long endMs = certificate.getNotAfter().getTime();
    long tenthMs = (endMs - certificate.getNotBefore().getTime()) / 10;
    time.advanceMs(endMs - tenthMs - 1 - time.wallClockMs());
    CertificateExpiry expiry = new CertificateExpiry("tls.certificate.file", time);
    try (LogLines lines = new LogLines(CertificateExpiry.class)) {
      expiry.check(certificate);
      assertThat(lines.all()).isEmpty();

      // when
      for (long stepMs : new long[] {2, tenthMs - 1, 1, 1}) {
        time.advanceMs(stepMs);
        expiry.check(certificate);
      }

      // then
      assertThat(lines.all())
          .satisfiesExactly(
              early -> assertThat(early).contains("tls.certificate.file expires at"),
              late -> assertThat(late).contains("tls.certificate.file expired at"));
    }
  }

  @ParameterizedTest
  @CsvSource({"true, expired at", "false, is not valid before"})
  void shouldNotReplaceAValidCertificateByOneThatPeersRefuse(boolean isLate, String reason) {
    // given: the dates of the new one lie within those of the old one
    X509Certificate old = ListenerTls.keyPair(settings("server", "server", "key")).certificate("");
    X509Certificate next = ListenerTls.keyPair(settings("leaf", "leaf", "key")).certificate("");
    ManualTime time = new ManualTime();
    long nowMs = isLate ? next.getNotAfter().getTime() + 1 : next.getNotBefore().getTime() - 1;
    time.advanceMs(nowMs - time.wallClockMs());
    CertificateExpiry expiry = new CertificateExpiry("tls.certificate.file", time);
    expiry.check(old);

    // when // then
    assertThatThrownBy(() -> expiry.check(next))
        .hasMessageContainingAll("tls.certificate.file", reason);
    time.advanceMs(isLate ? old.getNotAfter().getTime() + 1 - nowMs : 1);
    assertThatCode(() -> expiry.check(next)).doesNotThrowAnyException();
  }
}
