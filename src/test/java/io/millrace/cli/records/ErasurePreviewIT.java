package io.millrace.cli.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandBroker;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dry run of {@code erase}. */
final class ErasurePreviewIT {
  @Test
  void shouldCountAndEraseNothing(@TempDir Path data) {
    try (CommandBroker broker = new CommandBroker(data)) {
      // given
      broker.done("topic", "create", "people", "--config", "erasure.enable=true");
      byte[] lines = CommandBroker.utf8("ann:1\n".repeat(501) + "bob:2\n");
      broker.pass(lines, "produce", "people", "--key-separator", ":");

      // when // then
      assertThat(broker.done("erase", "people", "--key", "ann", "--dry-run", "--yes", "--wait"))
          .contains("key bytes: 501", "nothing was erased");
      assertThat(broker.done("erase", "people", "-p", "0", "--offset", "501", "--dry-run"))
          .contains("is in partition 0");
      assertThat(broker.done("erase", "people", "-p", "0", "--offset", "502", "--dry-run"))
          .contains("is outside partition 0");
      assertThat(broker.values("people").lines()).hasSize(502);
    }
  }
}
