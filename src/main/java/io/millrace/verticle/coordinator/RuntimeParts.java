package io.millrace.verticle.coordinator;

import io.millrace.coordinator.Coordinator;
import io.millrace.model.TimeSource;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.limit.Permits;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The dependencies that all coordinators of a runtime share.
 *
 * @param image returns the newest image
 * @param nextPass runs a task on the same thread after other waiting events
 * @param touched receives each shard with records to append, which are flushed at the end of the
 *     event loop pass
 */
record RuntimeParts<C extends Coordinator<R, T>, R, T>(
    CoordinatorType<C, R, T> type,
    Supplier<ClusterImage> image,
    PendingCoordinatorRequests<T> pending,
    Permits slots,
    Executor nextPass,
    Consumer<CoordinatorShard<C, R, T>> touched,
    TimeSource time) {}
