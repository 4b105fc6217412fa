package io.millrace.client;

import org.jspecify.annotations.Nullable;

/**
 * The application's code in a {@link GroupWorker}, and the limits of its calls.
 *
 * @param skipPolicy null to skip nothing
 */
record GroupHandling(
    GroupWorker.BatchHandler handler,
    int concurrency,
    int maxRecords,
    int maxBytes,
    GroupWorker.@Nullable SkipPolicy skipPolicy,
    java.util.function.Consumer<ConsumerGap> gapListener) {}
