package io.millrace.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.NodeCertificates.Certificate;
import io.millrace.log.ManualTime;
import io.millrace.model.NodeId;
import io.millrace.testing.TestImage;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeCertificatesTest {
  private static final String SERVER = "tls.certificate.file";
  private static final NodeId SELF = new NodeId(1);

  private final ManualTime time = new ManualTime();
  private final NodeCertificates certificates = new NodeCertificates(time);

  private Certificate certificate(String setting, String subject, int fromDay, int untilDay) {
    long nowMs = time.wallClockMs();
    return new Certificate(
        setting,
        subject,
        nowMs + TimeUnit.DAYS.toMillis(fromDay),
        nowMs + TimeUnit.DAYS.toMillis(untilDay));
  }

  private List<Problem> problems(boolean isOtherDown, boolean wasRejected) {
    return problems(
        isOtherDown,
        wasRejected ? Optional.of(new CertificateExpiredException()) : Optional.empty());
  }

  private List<Problem> problems(boolean isOtherDown, Optional<CertificateException> verdict) {
    return certificates.problems(
        SELF,
        TestImage.of(
            1,
            "c",
            List.of(
                TestImage.broker(SELF, 1, false), TestImage.broker(new NodeId(2), 1, isOtherDown)),
            List.of()),
        node -> verdict);
  }

  @ParameterizedTest
  @CsvSource({
    "NO_MEMBERS, tls.certificate.file, -1, certificate in tls.certificate.file expired at",
    "NO_WORKERS, tls.certificate.file, -1, certificate in tls.certificate.file expired at",
    "NO_MEMBERS, tls.certificate.file, 1, No action",
    "NO_MEMBERS, cluster.tls.certificate, -1, No action",
    "REBALANCE, tls.certificate.file, -1, No action"
  })
  void shouldNameTheCertificateThatKeepsAGroupEmpty(
      Problem.Kind kind, String setting, int untilDay, String todo) {
    // given
    certificates.onUse("any", List.of(certificate(setting, "CN=a", -365, untilDay)));
    Problem found =
        new Problem(kind, List.of("group g"), 0, "", "", List.of(), "No action", "", List.of());

    // when // then
    assertThat(certificates.explain(found).todo()).contains(todo);
  }

  @ParameterizedTest
  @CsvSource({
    "-340, 25, certificate-expiring, expires in 25 days, --renew",
    "-366, -1, certificate-invalid, expired at, --renew",
    "1, 366, certificate-invalid, is not valid before, clock"
  })
  void shouldWarnOnceForAllListeners(int from, int until, String kind, String text, String todo) {
    // given
    certificates.onUse("tcp", List.of(certificate(SERVER, "CN=a", from, until)));
    certificates.onUse("http", List.of(certificate(SERVER, "CN=a", from, until)));

    // when // then
    assertThat(problems(true, false))
        .singleElement()
        .satisfies(
            problem -> {
              assertThat(problem.id()).isEqualTo(kind + ":node 1");
              assertThat(problem.kind().level()).isEqualTo("warn");
              assertThat(problem.text()).contains(SERVER, text);
              assertThat(problem.todo()).contains(todo);
              assertThat(problem.evidence()).hasSize(1);
            });
  }

  @ParameterizedTest
  @CsvSource({"-300, 65", "-65, 25", "-1, 1", "-3400, 250"})
  void shouldAcceptACertificateThatIsNotDueForRenewal(int from, int until) {
    // given
    certificates.onUse("tcp", List.of(certificate(SERVER, "CN=a", from, until)));

    // when // then
    assertThat(problems(false, false)).isEmpty();
  }

  @Test
  void shouldNameACertificateOfAnotherAuthority() {
    assertThat(problems(true, Optional.of(new CertificateException("no path"))))
        .extracting(Problem::cause)
        .singleElement()
        .asString()
        .contains("Node 1 does not trust the certificate", "of node 2");
  }

  @Test
  void shouldForgetARenewedCertificate() {
    // given
    certificates.onUse("tcp", List.of(certificate(SERVER, "CN=a", -366, -1)));

    // when
    certificates.onUse("tcp", List.of(certificate(SERVER, "CN=a", 0, 365)));

    // then
    assertThat(problems(false, false)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"cluster.tls.ca, 0", "tls.client.ca.file, 0", "tls.certificate.file, 1"})
  void shouldMindAnExpiredAuthorityInAChainButNotBesideANewOne(String setting, int count) {
    // given
    certificates.onUse(
        "tcp",
        List.of(certificate(setting, "CN=new", -1, 900), certificate(setting, "CN=old", -900, -1)));

    // when // then
    assertThat(problems(false, false)).hasSize(count);
  }

  @Test
  void shouldNameItsOwnCertificateForANodeThatIsDown() {
    // given
    certificates.onUse("bus", List.of(certificate("cluster.tls.certificate", "CN=1", -366, -1)));

    // when
    List<Problem> problems = problems(true, false);

    // then
    assertThat(problems)
        .extracting(Problem::id)
        .containsExactly("certificate-invalid:node 1", "cannot-join:node 2");
    assertThat(problems.get(1).cause()).contains("of node 1 has expired");
  }

  @Test
  void shouldNameARejectedCertificateOnlyWhileItsNodeIsDown() {
    assertThat(problems(true, true))
        .extracting(Problem::cause)
        .singleElement()
        .asString()
        .contains("of node 2 has expired");
    assertThat(problems(false, true)).isEmpty();
  }
}
