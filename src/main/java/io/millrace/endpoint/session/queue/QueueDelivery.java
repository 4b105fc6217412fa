package io.millrace.endpoint.session.queue;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.record.RecordSlice;
import java.util.List;

/**
 * Records of one partition that are locked for a worker.
 *
 * @param slice whole batches with them, and possibly others; the receiver releases it
 * @param acquired in ascending order
 */
record QueueDelivery(
    TopicName topic,
    PartitionId partition,
    RecordSlice slice,
    List<AcquiredRecords> acquired,
    int lockMs) {}
