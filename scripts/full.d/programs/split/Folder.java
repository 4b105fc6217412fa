package split;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.stream.Collectors;

/** The folder of a run, which holds its signals and what its clients saw. folder.mjs describes the files. */
record Folder(Path path, Vertx vertx) {
  boolean has(String signal) {
    return Files.exists(path.resolve(signal));
  }

  Future<Void> await(String signal) {
    Promise<Void> given = Promise.promise();
    vertx.setPeriodic(
        50,
        timer -> {
          if (has(signal)) {
            vertx.cancelTimer(timer);
            given.complete();
          }
        });
    return given.future();
  }

  /** Appends a line to a file, or gives a signal. */
  synchronized void note(String file, Object... fields) {
    String line = Arrays.stream(fields).map(String::valueOf).collect(Collectors.joining(" ", "", "\n"));
    try {
      Files.writeString(path.resolve(file), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void noteRead(String reader, int member, int partition, long offset, String key, String value) {
    note(reader + ".read", System.currentTimeMillis(), member, partition, offset, key, value);
  }

  /** Ends the program, which fails the run. */
  static void fail(Throwable cause) {
    cause.printStackTrace();
    Runtime.getRuntime().halt(1);
  }
}
