package io.millrace.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Every file that a user can edit is read through {@code UserText}. */
final class UserFilesTest {
  private static final Pattern READS_A_FILE =
      Pattern.compile(
          "java\\.nio\\.file\\.Files\\.(read(String|AllLines|AllBytes)|lines|newBufferedReader|newInputStream)"
              + "|java\\.io\\.File(Reader|InputStream)\\.<init>"
              + "|io\\.vertx\\.core\\.file\\.FileSystem\\.readFile\\w*"
              + "|io\\.vertx\\.core\\.net\\.Pem\\w+\\.(add|set)(Cert|Key)Paths?");

  private static final Set<String> READERS =
      Set.of(
          "model.system.UserText",
          // Streams of records, which TextEncoding decodes.
          "cli.common.InputFile",
          // Files of the kernel.
          "cli.bench.BrokerCost",
          "cli.bench.TemporaryBroker",
          "log.directory.LocalMachine",
          "server.KafkaVolumes",
          "server.VolumeId",
          // Files that only programs write.
          "cli.verify.VerifyCheckCommand",
          "cli.verify.VerifyRunCommand",
          "cli.setup.Keytool",
          "cluster.NodeAddressFile",
          "metadata.file.NioMetadataDirectory",
          "server.RemovalJournal",
          "server.RotatingFile",
          "test.ClassArchive",
          "test.ServerProcess");

  @Test
  void shouldReadTheFilesOfUsersThroughOneReader() {
    // when
    Set<String> readers = new TreeSet<>();
    ImportedClasses.main().stream()
        .flatMap(type -> type.getAccessesFromSelf().stream())
        .filter(
            use ->
                READS_A_FILE
                    .matcher(use.getTargetOwner().getName() + "." + use.getName())
                    .matches())
        .forEach(
            use ->
                readers.add(
                    use.getOriginOwner().getName().replaceAll("^io\\.millrace\\.|\\$.*", "")));

    // then
    assertThat(readers).contains("model.system.UserText").isSubsetOf(READERS);
  }
}
