package io.millrace.cli;

import static io.millrace.cli.BackedUpBrokers.awaitValues;
import static io.millrace.cli.CommandBroker.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.NioDisk;
import io.millrace.testing.Await;
import io.millrace.testing.FileSearch;
import io.millrace.testing.LongRun;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.backup.Catalog;
import io.millrace.tier.backup.Catalogs;
import io.millrace.tier.directory.DirectoryStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Erased records in backups, in the trash and in mirrors. */
final class ErasureRestoreIT {
  private static final String TOPIC = "customers";
  private static final String SECRET = "Elm Street";

  /** The value of the other key, and those of the markers. */
  private static final String LEFT = "Oak Street\n\n\n";

  @TempDir private Path folder;

  private CommandBroker broker(String data, String... settings) {
    return BackedUpBrokers.broker(
        folder.resolve(data),
        folder.resolve("bucket"),
        Stream.concat(Stream.of("log.checkpoint.interval.ms", "100"), Stream.of(settings))
            .toArray(String[]::new));
  }

  private static String run(CommandBroker broker, String command) {
    CommandResult result = broker.talk(command.split(" "));
    assertThat(result.exitCode()).as("%s: %s%s", command, result.out(), result.err()).isZero();
    return result.out();
  }

  private static void fill(CommandBroker broker, boolean isTiered) {
    run(
        broker,
        "topic create customers -p 1 -c erasure.enable=true -c remote.storage.enable=" + isTiered);
    broker.pass(
        utf8("ann:Elm Street 1\nbob:Oak Street\ncy:Elm Street 2\n"),
        "produce",
        TOPIC,
        "--key-separator",
        ":");
  }

  /** After one rewrite, the next is an hour away, so the second key stays in the files. */
  private void eraseWithoutRewrite(CommandBroker broker, String data) throws IOException {
    run(broker, "erase customers --key ann --wait");
    run(broker, "erase customers --key cy");
    assertThat(FileSearch.filesWith(folder.resolve(data), SECRET)).isNotEmpty();
  }

  private static void awaitNoSecret(Path folder) {
    Await.until(
        () -> {
          List<Path> files = FileSearch.filesWith(folder, SECRET);
          Await.require(files.isEmpty(), "the value is in " + files);
          return files;
        });
  }

  /** Every read until the topic is complete must be without the erased values. */
  private static void assertNeverServed(CommandBroker broker, String topic) {
    Await.until(
        () -> {
          String read = broker.talk("consume", topic, "--format", "raw").out();
          assertThat(read).doesNotContain(SECRET);
          Await.require(read.equals(LEFT), read);
          return read;
        });
  }

  @Test
  @LongRun
  void shouldWaitForUploadsAndNameOlderBackups() throws IOException {
    try (CommandBroker broker = broker("first")) {
      // given
      fill(broker, true);
      run(broker, "cluster backup");
      run(broker, "topic alter customers -c remote.log.copy.disable=true");
      String id = run(broker, "erase customers --key ann").replaceFirst("(?s).*id: (\\S+).*", "$1");
      Await.until(
          () -> {
            String status = broker.talk("erase", TOPIC, "--status", id).out();
            Await.require(status.contains("uploads are stopped"), status);
            return assertThat(status).contains("not complete", "backup (no expiry)");
          });

      // when
      run(broker, "topic alter customers -c remote.log.copy.disable=false");
      String report = run(broker, "erase customers --key cy --wait");
      run(broker, "cluster backup");

      // then
      Instant until = Instant.parse(report.replaceFirst("(?s).*backup \\(until (\\S+)\\).*", "$1"));
      assertThat(Duration.between(Instant.now(), until).toHours()).isBetween(35L, 36L);
      assertThat(FileSearch.filesWith(folder.resolve("bucket"), SECRET)).isNotEmpty();
    }
    try (CommandBroker restored = broker("second")) {
      run(restored, "cluster restore --read-only");
      awaitValues(restored, TOPIC, LEFT);
      assertThat(FileSearch.filesWith(folder.resolve("second"), SECRET)).isEmpty();
    }
  }

  @Test
  @LongRun
  void shouldStopNamingBackupsOnceTheStoreHasNoErasedValue() throws IOException {
    try (CommandBroker broker = broker("data", "remote.backup.retention.ms", "0")) {
      // given
      fill(broker, true);
      run(broker, "cluster backup");
      run(broker, "erase customers --key ann");

      // when
      String id =
          run(broker, "erase customers --key cy --wait").replaceFirst("(?s).*id: (\\S+).*", "$1");
      Await.until(
          () -> {
            String status = run(broker, "erase customers --status " + id);
            Await.require(!status.contains("backup ("), status);
            return status;
          });

      // then
      assertThat(FileSearch.filesWith(folder, SECRET)).isEmpty();
    }
  }

  @Test
  @LongRun
  void shouldEraseInARestoreOfABackupThatHasTheMarker() throws IOException {
    // given
    try (CommandBroker broker = broker("first")) {
      fill(broker, true);
      eraseWithoutRewrite(broker, "first");
      run(broker, "cluster backup");
    }

    try (CommandBroker restored = broker("second")) {
      // when
      run(restored, "cluster restore --force");

      // then
      assertNeverServed(restored, TOPIC);
      awaitNoSecret(folder.resolve("second"));
    }
  }

  @Test
  void shouldEraseInARestoreFromTheTrashThoughErasureIsOff() throws IOException {
    try (CommandBroker broker = broker("data")) {
      // given
      fill(broker, false);
      eraseWithoutRewrite(broker, "data");
      run(broker, "topic alter customers -c erasure.enable=false");
      run(broker, "topic delete customers");

      // when
      run(broker, "topic restore customers --as again");

      // then
      assertNeverServed(broker, "again");
      awaitNoSecret(folder.resolve("data/again-0"));
    }
  }

  @Test
  @LongRun
  void shouldEraseInAPromotedMirror() throws IOException {
    try (CommandBroker source = broker("source");
        CommandBroker target =
            new CommandBroker(folder.resolve("target"), "log.checkpoint.interval.ms", "100")) {
      // given
      fill(source, false);
      run(target, "link create old --topics customers --from " + source.kafka());
      awaitValues(target, TOPIC, "Elm Street 1\nOak Street\nElm Street 2\n");
      eraseWithoutRewrite(source, "source");

      // when
      run(target, "link promote old");

      // then
      assertNeverServed(target, TOPIC);
      run(target, "topic alter customers -c erasure.enable=true");
      run(target, "erase customers --key nobody --wait");
      assertThat(FileSearch.filesWith(folder.resolve("target"), SECRET)).isEmpty();
    }
  }

  /** A broker whose only backup so far has the records, and is from before erasure was allowed. */
  private CommandBroker backedUpOnce() {
    CommandBroker broker = broker("data", "remote.upload.interval.ms", "3600000");
    run(broker, "topic create customers -p 1 -c remote.storage.enable=true");
    broker.pass(
        utf8("ann:Elm Street 1\nbob:Oak Street\ncy:Elm Street 2\n"), "produce", TOPIC, "-K", ":");
    run(broker, "cluster backup");
    run(broker, "topic alter customers -c erasure.enable=true");
    return broker;
  }

  @Test
  @LongRun
  void shouldRepeatTheErasuresThatLogsAndTrashHave() {
    try (CommandBroker broker = backedUpOnce()) {
      // given
      Instant before = Instant.now();
      run(broker, "topic alter customers -c remote.log.copy.disable=true");
      run(broker, "erase customers --key ann");
      run(broker, "erase customers -p 0 --offset 2");

      // when
      String ofLog = run(broker, "topic restore customers --as early --before " + before);
      assertNeverServed(broker, "early");
      run(broker, "topic delete customers");
      String ofTrash = run(broker, "topic restore customers");

      // then
      assertNeverServed(broker, TOPIC);
      assertThat(List.of(ofLog, ofTrash))
          .allSatisfy(
              out ->
                  assertThat(out)
                      .contains("has repeated erasures")
                      .doesNotContain("erase them again"));
      awaitNoSecret(folder.resolve("data/customers-0"));
    }
  }

  @Test
  @LongRun
  void shouldWriteABackupAndRepeatUploadedErasuresInAnOlderOne() throws IOException {
    // given
    ObjectStore store;
    Catalog.Id older;
    try (CommandBroker broker = backedUpOnce()) {
      store = DirectoryStore.open(new NioDisk(), folder.resolve("bucket"), 1000, 0);
      older = Catalogs.list(store).get(0);
      run(broker, "erase customers --key ann");
      run(broker, "erase customers --key cy --wait");
      Await.until(
          () -> {
            Await.require(!Catalogs.list(store).get(0).equals(older), "no new backup");
            return true;
          });
    }
    store.delete(
        Catalogs.list(store).stream()
            .filter(id -> id.compareTo(older) > 0)
            .map(Catalog.Id::name)
            .toList());

    try (CommandBroker restored = broker("second")) {
      // when
      String out = run(restored, "cluster restore --force");

      // then
      assertNeverServed(restored, TOPIC);
      assertThat(out).contains("has repeated erasures", "erase them again");
      awaitNoSecret(folder.resolve("second"));
    }
  }

  @Test
  void shouldLetARestoredTopicAllowErasure() throws IOException {
    // given
    backedUpOnce().close();
    try (CommandBroker restored = broker("second")) {
      run(restored, "cluster restore --force");
      awaitValues(restored, TOPIC, "Elm Street 1\nOak Street\nElm Street 2\n");
      String[] allow = "topic alter customers -c erasure.enable=true".split(" ");

      // when
      assertThat(restored.talk(allow).err()).contains("now downloading");
      Await.until(
          () -> {
            CommandResult result = restored.talk(allow);
            Await.require(result.exitCode() == 0, result.err());
            return result;
          });
      run(restored, "erase customers --key ann");
      run(restored, "erase customers --key cy --wait");

      // then
      assertNeverServed(restored, TOPIC);
      awaitNoSecret(folder.resolve("second"));
    }
    try (CommandBroker restarted = broker("second")) {
      assertNeverServed(restarted, TOPIC);
    }
  }
}
