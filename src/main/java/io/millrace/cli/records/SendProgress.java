package io.millrace.cli.records;

import io.millrace.cli.common.InputFile;
import io.millrace.cli.common.Terminal;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import me.tongfei.progressbar.ProgressBar;
import org.jspecify.annotations.Nullable;

/** The bytes that are read, as a progress bar if files are read at a terminal. */
final class SendProgress implements AutoCloseable {
  private final @Nullable ProgressBar bar;
  private long bytes;

  private SendProgress(@Nullable ProgressBar bar) {
    this.bar = bar;
  }

  static SendProgress of(String topic, List<InputFile> files) throws IOException {
    long size = 0;
    for (InputFile file : files) {
      size += file.size();
    }
    return new SendProgress(
        size > 0 && Terminal.showsErrors() ? new ProgressBar(topic, size) : null);
  }

  /** The input, counted while it is read. */
  InputStream counting(InputStream input) {
    return new FilterInputStream(input) {
      @Override
      public int read() throws IOException {
        int next = super.read();
        count(next < 0 ? 0 : 1);
        return next;
      }

      @Override
      public int read(byte[] target, int offset, int length) throws IOException {
        int read = super.read(target, offset, length);
        count(Math.max(0, read));
        return read;
      }
    };
  }

  private void count(int more) {
    bytes += more;
    if (bar != null) {
      bar.stepTo(bytes);
    }
  }

  @Override
  public void close() {
    if (bar != null) {
      bar.close();
    }
  }
}
