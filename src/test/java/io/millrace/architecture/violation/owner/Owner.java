package io.millrace.architecture.violation.owner;

/** An owner whose part knows it. */
final class Owner {
  static final long LIMIT = 7;

  final Part part = new Part();
}
