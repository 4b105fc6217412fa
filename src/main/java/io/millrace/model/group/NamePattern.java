package io.millrace.model.group;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;

/**
 * A pattern for names, such as those of topics, in RE2 syntax, which must match the whole name.
 * Matching time is proportional to the name's length and the size of the compiled pattern.
 *
 * <p>Threading: immutable.
 */
public final class NamePattern {
  private static final int PATTERN_BYTES = 1_500;

  /** The heap of an instruction, with its places in the machine that matches. */
  private static final int INSTRUCTION_BYTES = 120;

  private final Pattern pattern;

  private NamePattern(Pattern pattern) {
    this.pattern = pattern;
  }

  /** Compiles an expression that {@link #check} has accepted. */
  public static NamePattern of(String regex) {
    return new NamePattern(Pattern.compile(regex));
  }

  /**
   * Checks and compiles a client's pattern.
   *
   * @throws StreamException INVALID_REGULAR_EXPRESSION if {@link #check} refuses it
   */
  public static NamePattern parse(String regex, int maxSize) {
    GroupError error = check(regex, maxSize);
    error.requireNone();
    return of(regex);
  }

  /**
   * Checks a client's pattern.
   *
   * @param maxSize the most instructions that the pattern may compile to. The library limits a
   *     single repetition but not nested ones, so the instructions are counted before compiling
   */
  public static GroupError check(String regex, int maxSize) {
    if (PatternSize.of(regex) > maxSize) {
      return refused(
          "the pattern compiles to more than "
              + maxSize
              + " instructions (group.consumer.pattern.max.size); use fewer or smaller"
              + " repetitions");
    }
    try {
      Pattern.compile(regex);
      return GroupError.NONE;
    } catch (PatternSyntaxException e) {
      return refused("the pattern is not a valid RE2 expression: " + e.getMessage());
    }
  }

  /** An estimate of its heap, once it has matched. */
  public long heapBytes() {
    return PATTERN_BYTES + (long) pattern.programSize() * INSTRUCTION_BYTES;
  }

  /** The expression. */
  public String text() {
    return pattern.pattern();
  }

  public boolean matches(String name) {
    return pattern.matches(name);
  }

  private static GroupError refused(String reason) {
    return new GroupError(ErrorCode.INVALID_REGULAR_EXPRESSION, reason);
  }
}
