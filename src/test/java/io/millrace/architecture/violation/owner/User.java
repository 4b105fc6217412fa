package io.millrace.architecture.violation.owner;

/** A class that uses a cycle and is no member of it. */
final class User {
  final Owner owner = new Owner();
}
