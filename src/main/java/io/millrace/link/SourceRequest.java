package io.millrace.link;

import io.millrace.model.TopicPartition;

/**
 * A request for the batches of a source's partition from an offset on. Under another leader epoch
 * than the checked one, it is answered with {@link SourceReply.EpochEnded} instead.
 *
 * @param topicId empty if the source has no ids
 * @param lastEpoch the epoch of the mirror's last batch; -1 for none
 * @param checkedEpoch the source's leader epoch in which the logs were last compared
 */
public record SourceRequest(
    TopicPartition partition, String topicId, long offset, int lastEpoch, int checkedEpoch) {
  public static final int UNCHECKED = -2;
}
