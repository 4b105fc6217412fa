package io.millrace.architecture.violation.loops.endpoint.session.handler;

/** A handler in its right place. */
public final class HandlerOfAMessage {}
