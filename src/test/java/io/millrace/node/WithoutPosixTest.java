package io.millrace.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.AtomicFile;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.LocalMachine;
import io.millrace.log.directory.NodeManifest;
import io.millrace.model.system.Windows;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A zip file stands in for Windows: it has no inodes or permissions, and opens no directory. */
final class WithoutPosixTest {
  @TempDir Path temporary;
  @AutoClose private FileSystem zip;
  private NodeDisk place;

  @BeforeEach
  void createFileSystem() throws IOException {
    zip = FileSystems.newFileSystem(temporary.resolve("disk.zip"), Map.of("create", "true"));
    place = NodeDisk.local(zip.getPath("/data"));
  }

  @Test
  void shouldChangeNamesWithoutOpeningADirectory() throws IOException {
    // when
    AtomicFile.createDirectory(place.disk(), place.path());
    place.metadata().sync();
    Files.createFile(place.metadataPath().resolve("unfinished"));
    place.metadata().renameAndSync("unfinished", "log");

    // then
    assertThat(place.metadata().names()).containsExactly("log");
  }

  @Test
  void shouldTellACopyByTheTimeOfItsCreation() throws IOException {
    // given
    String original = markOf("/data", 1_000);

    // when
    Files.setLastModifiedTime(place.path().resolve(NodeManifest.FILE), FileTime.fromMillis(5_000));

    // then
    assertThat(original)
        .isEqualTo(place.inodes().of(place.path()))
        .isNotEqualTo(markOf("/copy", 9_000));
  }

  private String markOf(String name, long createdMs) throws IOException {
    Path directory = Files.createDirectory(zip.getPath(name));
    for (String file : List.of(NodeManifest.FILE, DirectoryIdentity.FILE)) {
      Files.setAttribute(
          Files.createFile(directory.resolve(file)),
          "creationTime",
          FileTime.fromMillis(createdMs));
    }
    return place.inodes().of(directory);
  }

  @Test
  void shouldLeaveTheOwnerOfALockReadable() throws IOException {
    // given
    Closeable lock = new LocalMachine().lock(temporary);
    try (lock;
        FileChannel file = FileChannel.open(temporary.resolve(LocalMachine.LOCK_FILE))) {
      // when / then
      assertThat(file.tryLock(0, file.size(), true)).isNotNull();
    }
  }

  @ParameterizedTest
  @CsvSource({"aux.events-0, true", "COM1.a.b-0, true", "aux-0, false", "com.example-0, false"})
  void shouldKnowTheDirectoriesThatWouldBeDevices(String name, boolean isDevice) {
    assertThat(Windows.isDeviceName(name)).isEqualTo(isDevice);
  }
}
