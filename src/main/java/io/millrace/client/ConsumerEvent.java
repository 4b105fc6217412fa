package io.millrace.client;

/**
 * An event of a subscription, delivered in order: records, or something that is told between them.
 */
sealed interface ConsumerEvent
    permits RecordChunk, ConsumerGap, ConsumerCaughtUp, StreamFailure, StreamEnd {}
