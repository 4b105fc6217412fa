package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.diagnosis.NodeCertificates;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.log.ManualTime;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.testing.TestImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CertificateReloadTest {
  private final NodeCertificates ofNode = new NodeCertificates(new ManualTime());
  private String files = "old";

  private String read() {
    if (files.equals("half")) {
      throw new StreamException(ErrorCode.INVALID_CONFIG, "another key");
    }
    return files;
  }

  private List<Problem> problems() {
    return ofNode.problems(
        new NodeId(1), TestImage.of(1, "c", List.of(), List.of()), node -> Optional.empty());
  }

  @Test
  void shouldReportFilesThatStayUnusableUntilTheyAreComplete() {
    // given
    CertificateReload<String> reload =
        new CertificateReload<>(
            "tcp", this::read, read -> Future.succeededFuture(), used -> {}, ofNode);
    files = "half";
    reload.check();
    assertThat(problems()).as("while they are copied").isEmpty();

    // when
    reload.check();

    // then
    assertThat(problems())
        .singleElement()
        .satisfies(
            problem -> {
              assertThat(problem.id()).isEqualTo("certificate-unusable:node 1");
              assertThat(problem.kind().level()).isEqualTo("warn");
              assertThat(problem.evidence()).containsExactly(new Evidence("error", "another key"));
            });
    files = "new";
    reload.check();
    assertThat(problems()).isEmpty();
  }

  @Test
  void shouldReportFilesThatThePortRefusesUntilTheFormerOnesAreBack() {
    // given
    List<String> used = new ArrayList<>();
    CertificateReload<String> reload =
        new CertificateReload<>(
            "bus", this::read, read -> Future.failedFuture("bad chain"), used::add, ofNode);
    files = "new";

    // when
    reload.check();
    reload.check();

    // then
    assertThat(problems())
        .singleElement()
        .satisfies(
            problem -> assertThat(problem.evidence().toString()).contains("bus", "bad chain"));
    files = "old";
    reload.check();
    assertThat(problems()).isEmpty();
    assertThat(used).containsExactly("old");
  }
}
