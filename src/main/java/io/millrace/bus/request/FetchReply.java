package io.millrace.bus.request;

import io.millrace.record.ReadResult;
import java.util.BitSet;
import java.util.List;

/**
 * The reply to a {@link FetchRequest}. The receiver releases every slice.
 *
 * @param results one per entry, in the order of the request, then one for each of the news
 * @param news the other partitions of the request's session that have changed, as last asked for
 * @param isWatched whether later fetches of the session get the changes of these entries as news
 * @param unsent the positions of the entries that no shard has heard of, since their results were
 *     known; the next fetch of the session must list them again
 */
public record FetchReply(
    List<ReadResult> results, List<FetchRequest.Entry> news, boolean isWatched, BitSet unsent) {
  /** The reply to a fetch without a session. */
  public FetchReply(List<ReadResult> results) {
    this(results, List.of(), false, new BitSet(0));
  }
}
