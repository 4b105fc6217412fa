package io.millrace.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@AlsoAsWindows
final class OpenFileRenameTest {
  private final Disk disk = TestDisks.local();
  private Path folder;
  private Path moved;
  private Path segment;

  @BeforeEach
  void writeSegment(@TempDir Path root) throws IOException {
    folder = Files.createDirectory(root.resolve("orders-0"));
    moved = root.resolve("moved");
    segment = Files.writeString(folder.resolve("0.log"), "old");
  }

  @Test
  void shouldLeaveAReplacedFileToItsReader() throws IOException {
    // given
    try (DiskFile reader = disk.open(segment, false)) {
      // when
      AtomicFile.replace(disk, segment, "new".getBytes(UTF_8));
      disk.rename(folder, moved);
      reader.sync();

      // then
      assertThat(sent(reader)).isEqualTo("old");
      assertThat(disk.list(moved)).containsExactly("0.log");
      assertThat(moved.resolve("0.log")).hasContent("new");
    }
  }

  @Test
  void shouldKeepAFileWhoseReplacementFails() throws IOException {
    // given
    try (DiskFile writer = disk.open(segment, true)) {
      // when
      assertThatThrownBy(() -> disk.rename(moved, segment)).isInstanceOf(NoSuchFileException.class);
      writer.write(ByteBuffer.wrap("er".getBytes(UTF_8)), 3);

      // then
      assertThat(segment).hasContent("older");
      assertThat(disk.list(folder)).containsExactly("0.log");
    }
  }

  @Test
  void shouldNotTakeADeletedFileForItsSuccessor() throws IOException {
    // given
    try (DiskFile reader = disk.open(segment, false)) {
      disk.delete(segment);
      Files.writeString(segment, "new");

      // when
      disk.rename(folder, moved);

      // then
      assertThat(sent(reader)).isEqualTo("old");
    }
  }

  @Test
  void shouldServeAReaderWhileItsDirectoryMoves() throws Exception {
    // given
    try (DiskFile reader = disk.open(segment, false)) {
      FutureTask<Void> moves =
          new FutureTask<>(
              () -> {
                for (int i = 0; i < 100; i++) {
                  disk.rename(folder, moved);
                  disk.rename(moved, folder);
                }
                return null;
              });

      // when
      new Thread(moves).start();

      // then
      do {
        assertThat(sent(reader)).isEqualTo("old");
      } while (!moves.isDone());
      moves.get();
    }
  }

  private static String sent(DiskFile file) throws IOException {
    ByteArrayOutputStream sink = new ByteArrayOutputStream();
    file.transferTo(0, 100, Channels.newChannel(sink));
    return sink.toString(UTF_8);
  }

  @Test
  void shouldRepeatARenameThatAnotherProgramPrevents() throws IOException {
    // given
    AtomicInteger refusals = new AtomicInteger(2);
    Disk windows =
        new WindowsDisk(
            new HeldFiles(disk, path -> refusals.getAndDecrement() > 0), Files::createLink);

    // when
    windows.rename(folder, moved);

    // then
    assertThat(moved.resolve("0.log")).hasContent("old");
  }
}
