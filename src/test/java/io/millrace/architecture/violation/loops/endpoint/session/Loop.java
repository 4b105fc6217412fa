package io.millrace.architecture.violation.loops.endpoint.session;

import io.millrace.architecture.violation.loops.endpoint.session.handler.HandlerOfAMessage;

/** A loop that creates one handler, and has another in its own package. */
final class Loop {
  final Object handler = new HandlerOfAMessage();

  abstract static class ApiHandler {}

  static final class HandlerBesideItsLoop extends ApiHandler {}
}
