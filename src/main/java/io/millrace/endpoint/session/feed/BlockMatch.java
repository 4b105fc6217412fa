package io.millrace.endpoint.session.feed;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.UnknownSchemaException;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.filter.FilterIndex;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.RecordSplit;
import java.io.IOException;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The matching of one block against the queries of all loops, within the home's time budget. Each
 * loop gets the records that one of its queries matches.
 *
 * <p>In doubt, a record is passed on. A loop reports to its own streams that a record cannot be
 * decoded, that a schema is missing or hidden from them, or that a batch is damaged.
 *
 * <p>Threading: the feed's home.
 */
final class BlockMatch implements FilterIndex.Verdicts<WantedQueries.Wanted> {
  private static final Logger LOG = LoggerFactory.getLogger(BlockMatch.class);

  private final TopicFeeds topic;
  private final SessionLoop loop;
  private final FeedBlock block;
  private final long version;
  private final RecordSplit<FeedClient> split;
  private final RecordSchemas.View schemas;
  private final ContentDecoder decoder;
  private final Consumer<Function<FeedClient, FeedBlock>> whenDone;

  private BlockMatch(
      TopicFeeds topic, FeedBlock block, Consumer<Function<FeedClient, FeedBlock>> whenDone)
      throws IOException {
    this.topic = topic;
    this.loop = topic.home.loop;
    this.block = block;
    this.version = Math.min(block.version(), topic.version());
    this.split =
        new RecordSplit<>(block.read(), block.fromOffset(), loop.decompressionBudgetBytes());
    this.schemas = loop.schemas().sharedView();
    this.decoder = schemas.forFilter(topic.name, false);
    this.whenDone = whenDone;
  }

  /**
   * Matches a block, which stays the caller's.
   *
   * @param whenDone gets a function, valid during the call, that makes each loop's block
   */
  static void start(
      TopicFeeds topic, FeedBlock block, Consumer<Function<FeedClient, FeedBlock>> whenDone) {
    BlockMatch match;
    try {
      match = new BlockMatch(topic, block, whenDone);
    } catch (IOException e) {
      LOG.debug("cannot read the batches of {} from offset {}", topic.name, block.fromOffset(), e);
      whenDone.accept(any -> block.retain());
      return;
    }
    match.loop.schedule(Priority.LIVE, match::work);
  }

  private void work() {
    long beganNanos = loop.nowNanos();
    boolean isInDoubt = false;
    try {
      for (boolean hasTime = true; hasTime && split.hasMore(); split.skip()) {
        var _ = topic.queries.index().match(split.current(), decoder, this);
        hasTime = loop.scheduler().hasTime();
      }
    } catch (UnparsedSchemaException | UnknownSchemaException | StreamException e) {
      LOG.debug("leaving the records of {} to the loops", topic.name, e);
      isInDoubt = true;
    }
    topic.queries.onWorked(loop.nowNanos() - beganNanos);
    if (!isInDoubt && split.hasMore()) {
      loop.schedule(Priority.LIVE, this::work);
    } else {
      finish(isInDoubt || split.hasFailed() || !loop.schemas().viewOf(topic.name).covers(schemas));
    }
  }

  private void finish(boolean isInDoubt) {
    try (split) {
      whenDone.accept(
          client ->
              isInDoubt || topic.queries.needsEveryRecord(client)
                  ? block.retain()
                  : new FeedBlock(split.resultFor(client), block.fromOffset(), version));
    }
  }

  @Override
  public void onEvaluated(WantedQueries.Wanted query, boolean matches, boolean isUndecodable) {
    query.onEvaluated();
    if (matches || isUndecodable) {
      query.loops().forEach(split::copyTo);
    }
  }

  @Override
  public void onUndecodable() {
    topic.queries.loops().forEach(split::copyTo);
  }
}
