package io.millrace.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.LocalMachine;
import io.millrace.log.directory.ManifestFile;
import io.millrace.log.directory.NodeManifest;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeBackupTest {
  @TempDir Path folder;

  /** A node with a manifest of an earlier release. */
  private NodeDisk earlierNode() throws IOException {
    NodeDisk original = NodeDisk.local(Files.createDirectory(folder.resolve("data")));
    String id = new TopicId(1, 2).toString();
    DirectoryIdentity identity = new DirectoryIdentity(id, new NodeId(1), id);
    ManifestFile.create(
        original.disk(),
        original.path(),
        NodeManifest.ofSingleNode(identity, NodeManifest.SyncedEnd.NONE));
    identity.write(original.disk(), original.path());
    return original;
  }

  @ParameterizedTest
  @CsvSource({"rwxr-xr-x, rwxr-x---", "rwxrwx---, rwxrwx---", "rwx------, rwx------"})
  void shouldCloseTheCopyToOtherUsers(String ofNode, String ofCopy) throws IOException {
    // given
    NodeDisk original = earlierNode();
    Files.setPosixFilePermissions(original.path(), PosixFilePermissions.fromString(ofNode));

    // when
    try (StoppedNode node = StoppedNode.open(original, new LocalMachine())) {
      NodeBackup.write(node, folder.resolve("copy"));
    }

    // then
    assertThat(Files.getPosixFilePermissions(folder.resolve("copy")))
        .isEqualTo(PosixFilePermissions.fromString(ofCopy));
  }

  @Test
  void shouldMakeACopyKnownThoughItsOriginalHasNotedNoInodes() throws IOException {
    // given
    NodeDisk original = earlierNode();

    // when
    try (StoppedNode node = StoppedNode.open(original, new LocalMachine())) {
      NodeBackup.write(node, folder.resolve("copy"));
    }

    // then
    assertThat(isUncomparedCopy(original)).isFalse();
    assertThat(isUncomparedCopy(NodeDisk.local(folder.resolve("copy")))).isTrue();
  }

  private static boolean isUncomparedCopy(NodeDisk place) throws IOException {
    try (DataDirectory directory =
            DataDirectory.open(place.disk(), place.path(), new LocalMachine());
        NodeFiles files = NodeFiles.open(place, directory)) {
      return files.isUncomparedCopy();
    }
  }
}
