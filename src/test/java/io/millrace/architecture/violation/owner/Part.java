package io.millrace.architecture.violation.owner;

/** A part that knows its owner only in a nested class, and only by a constant. */
final class Part {
  static final class Nested {
    long limit() {
      return Owner.LIMIT;
    }
  }
}
