package io.millrace.verticle.shard;

import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.share.ShareLeader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** The requests of workers at one shard, for tests that have leaders but no partitions. */
public final class OpenExchanges {
  private final Map<Object, ShareExchange> open = new LinkedHashMap<>();
  private final TimeSource time;
  private final Executor afterwards;

  public OpenExchanges(TimeSource time, Executor afterwards) {
    this.time = time;
    this.afterwards = afterwards;
  }

  /** Handles a request; fails if it is answered twice. */
  public void start(
      ShareRequest request,
      Function<PartitionId, ShareLeader> leaders,
      Consumer<List<ShareResult>> whenDone) {
    Object token = new Object();
    ShareExchange exchange =
        new ShareExchange(
            request,
            time.monotonicNanos(),
            afterwards,
            results -> {
              if (open.remove(token) == null) {
                throw new AssertionError("answered twice: " + request);
              }
              whenDone.accept(results);
            });
    request.entries().forEach(entry -> exchange.add(leaders.apply(entry.partition())));
    open.put(token, exchange);
    exchange.start();
  }

  public void tick() {
    List.copyOf(open.values()).forEach(exchange -> exchange.expire(time.monotonicNanos()));
  }

  /** Ends the wait of the oldest request, as a closed connection does. */
  public void forgetOldest() {
    open.values().stream().findFirst().ifPresent(ShareExchange::close);
  }

  public int count() {
    return open.size();
  }
}
