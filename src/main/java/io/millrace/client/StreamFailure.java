package io.millrace.client;

import io.millrace.model.StreamException;

/** An error of a subscription, which is told after the records that came before it. */
record StreamFailure(StreamException cause) implements ConsumerEvent {}
