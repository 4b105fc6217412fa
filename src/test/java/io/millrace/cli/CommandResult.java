package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;

/**
 * How a command ended.
 *
 * @param bytes standard output as it is
 */
public record CommandResult(int exitCode, byte[] bytes, String err) {
  public String out() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  /** Checks that it failed as all commands do: with one line, on standard error. */
  public void assertFailed(int code, String reason) {
    assertThat(err.lines()).as(err).hasSize(1);
    assertThat(err).startsWith("millrace: ").contains(reason);
    assertThat(exitCode).isEqualTo(code);
    assertThat(out()).isEmpty();
  }

  /** Standard output of a command that must have succeeded, without a word on standard error. */
  public byte[] succeeded() {
    assertThat(err).isEmpty();
    assertThat(exitCode).isZero();
    return bytes;
  }

  /** Standard output of a command that must have succeeded, with exactly these warnings. */
  public String warned(String... lines) {
    assertThat(err.lines()).containsExactly(lines);
    assertThat(exitCode).isZero();
    return out();
  }

  /** Standard output of a command that must have succeeded, and may have said what it deletes. */
  public String deleted() {
    assertThat(err.lines()).allMatch(line -> line.startsWith("deletes from "));
    assertThat(exitCode).isZero();
    return out();
  }
}
