package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.log.segment.SegmentFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeBackupIT {
  @TempDir Path folder;

  private CommandResult backup(String from, String to) {
    return TerminalRun.result(
        "node",
        "backup",
        "--data",
        folder.resolve(from).toString(),
        "--to",
        folder.resolve(to).toString());
  }

  @Test
  void shouldCopyOnlyAStoppedNodeAndNameWhatItLacks() throws Exception {
    // given: a partition's folder is a link
    try (GuardedBroker broker = new GuardedBroker(folder.resolve("data"))) {
      broker.post("/v1/topics/t", "{\"partitions\":1}");
      broker.post("/v1/topics/t/records", "{\"value\":\"kept\"}");
      backup("data", "copy").assertFailed(1, "the node is running");
    }
    Path link = folder.resolve("data/t-0");
    Files.createSymbolicLink(link, Files.move(link, folder.resolve("elsewhere")));

    // when
    byte[] report = backup("data", "copy").succeeded();

    // then
    assertThat(report).asString().contains("No object store was verified");
    backup("data", "copy").assertFailed(1, "exists");
    backup("data", "elsewhere/copy").assertFailed(1, "inside the data directory");
    assertThat(folder.resolve("elsewhere/copy.unfinished")).doesNotExist();
    Path segment = SegmentFiles.log(link, 0);
    byte[] bytes = Files.readAllBytes(segment);
    bytes[bytes.length - 2]++;
    Files.write(segment, bytes);
    assertDamaged("flipped", "CRC");
    Files.delete(segment);
    assertDamaged("no-segment", ".log is missing");
    Files.delete(link);
    assertDamaged("no-folder", "the folder of partition");
    Files.move(folder.resolve("data/metadata"), folder.resolve("metadata"));
    assertDamaged("no-metadata", "metadata/");
    try (GuardedBroker restored = new GuardedBroker(folder.resolve("copy"))) {
      assertThat(restored.get("/v1/topics/t/records?offset=0").encode()).contains("kept");
    }
  }

  private void assertDamaged(String to, String finding) {
    CommandResult result = backup("data", to);
    assertThat(result.out()).as(result.err()).contains(finding);
    assertThat(result.exitCode()).isEqualTo(3);
  }
}
