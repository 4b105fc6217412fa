package io.millrace.schema.format;

import java.io.IOException;

/**
 * Thrown for a value that its schema does not allow. The message names the field, and may quote the
 * value.
 */
public final class InvalidValueException extends IOException {
  private static final long serialVersionUID = 1L;

  private final String path;
  private final String problem;
  private final String field;
  private final String rule;

  /** An exception whose problem is only for the sender of the value. */
  InvalidValueException(String problem) {
    this(problem, "does not fit the schema");
  }

  /**
   * @param rule the problem without any part of the value, for {@link #publicMessage}
   */
  InvalidValueException(String problem, String rule) {
    this("", problem, "", rule);
  }

  private InvalidValueException(String path, String problem, String field, String rule) {
    super(sentence(path, problem));
    this.path = path;
    this.problem = problem;
    this.field = field;
    this.rule = rule;
  }

  /** An exception for a rule of the schema, in words that have no part of the value. */
  static InvalidValueException breaking(String rule) {
    return new InvalidValueException(rule, rule);
  }

  /**
   * The same with more for the sender.
   *
   * @param found continues the rule, and may quote the value
   */
  static InvalidValueException breaking(String rule, String found) {
    return new InvalidValueException(rule + found, rule);
  }

  /** The same of a value within another, in a field that the schema declares. */
  InvalidValueException within(String name) {
    return new InvalidValueException(join(name, path), problem, join(name, field), rule);
  }

  /** The same in a member whose name is a part of the value, since the schema lacks it. */
  InvalidValueException withinUndeclared(String name) {
    return new InvalidValueException(join(name, path), problem, "", rule);
  }

  /** The message for those who may not read the value: only what the schema says. */
  public String publicMessage() {
    return sentence(field, rule);
  }

  private static String join(String name, String path) {
    return name + (path.isEmpty() || path.startsWith("[") ? "" : ".") + path;
  }

  private static String sentence(String path, String predicate) {
    return (path.isEmpty() ? "the value" : "'" + path + "'") + " " + predicate;
  }
}
