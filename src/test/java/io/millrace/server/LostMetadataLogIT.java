package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.NioDisk;
import io.millrace.log.directory.ManifestFile;
import io.millrace.model.StreamException;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.testing.LongRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node of a cluster whose copy of the metadata log was lost while it was stopped. */
@LongRun
class LostMetadataLogIT {
  @TempDir private Path data;

  @Test
  void shouldNotStartAsIfItHadNeverVoted() throws IOException {
    // given
    Server.open(settings()).close();
    Server.open(settings()).close();
    assertThat(ManifestFile.read(new NioDisk(), data).orElseThrow().inodes())
        .as("the mark that shows a copy")
        .isNotEmpty();
    Path log = data.resolve("metadata");
    delete(log);

    // when // then
    assertThatThrownBy(() -> Server.open(settings()).close())
        .isInstanceOf(StreamException.class)
        .hasMessageContainingAll(data.toString(), ".raft is missing", "millrace node rejoin");
    assertThat(log).doesNotExist();
  }

  /** A cluster of one node, which founds it. */
  private SettingValues settings() {
    return BrokerSettings.of(
        Map.of(
            "data.dir", data.toString(),
            "cluster.seeds", "127.0.0.1:1",
            "cluster.bootstrap", "true",
            "cluster.port", "0",
            "cluster.bus.port", "0",
            "tcp.port", "-1",
            "http.port", "-1",
            "kafka.port", "-1"));
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      List<Path> deepestFirst = files.sorted(Comparator.reverseOrder()).toList();
      for (Path file : deepestFirst) {
        Files.delete(file);
      }
    }
  }
}
