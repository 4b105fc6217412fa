package io.millrace.testing;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import jdk.jfr.Recording;
import jdk.jfr.RecordingState;
import jdk.jfr.consumer.RecordingFile;

/** A count of the bytes that this process reads from files, by the JDK's flight recorder. */
public final class FileReads implements AutoCloseable {
  private final Recording recording = new Recording();

  /** Starts to count. */
  public FileReads() {
    recording.enable("jdk.FileRead").withoutThreshold().withoutStackTrace();
    recording.start();
  }

  /** Ends the count, and returns the bytes read below a folder. Those of sendfile are not seen. */
  public long bytesBelow(Path folder) throws IOException {
    if (recording.getState() == RecordingState.RUNNING) {
      recording.stop();
    }
    Path events = Files.createTempFile("file-reads", ".jfr");
    try {
      recording.dump(events);
      return RecordingFile.readAllEvents(events).stream()
          .filter(event -> String.valueOf(event.getString("path")).startsWith(folder.toString()))
          .mapToLong(event -> event.getLong("bytesRead"))
          .sum();
    } finally {
      Files.delete(events);
    }
  }

  @Override
  public void close() {
    recording.close();
  }
}
