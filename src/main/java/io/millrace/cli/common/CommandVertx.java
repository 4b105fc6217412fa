package io.millrace.cli.common;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.file.FileSystemOptions;
import java.util.concurrent.TimeUnit;

/** Factory of the Vert.x instance that a command's clients run on. */
public final class CommandVertx {
  private static final long SLOW_SECONDS = 30;

  private CommandVertx() {}

  /**
   * An instance with one event loop. A command's classes are loaded on it, which takes seconds on a
   * busy machine; the limit for warnings of a blocked event loop is high enough not to trouble
   * users with that.
   */
  public static Vertx open() {
    return Vertx.vertx(
        new VertxOptions()
            .setEventLoopPoolSize(1)
            // No file is read from the jar, so no temporary folder is needed.
            .setFileSystemOptions(
                new FileSystemOptions()
                    .setClassPathResolvingEnabled(false)
                    .setFileCachingEnabled(false))
            .setMaxEventLoopExecuteTimeUnit(TimeUnit.SECONDS)
            .setMaxEventLoopExecuteTime(SLOW_SECONDS));
  }
}
