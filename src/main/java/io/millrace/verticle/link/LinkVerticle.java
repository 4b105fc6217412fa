package io.millrace.verticle.link;

import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.report.ComparisonReport;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.link.ComparisonRequest;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorState;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import io.vertx.core.json.JsonObject;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The verticle of links. While this node is the controller, it runs separate loops for each link,
 * so that a silent source holds up neither a failover nor the time limit of a promotion. Without
 * links it has no timer.
 */
public final class LinkVerticle extends VerticleBase {
  private static final long SWITCHING_PAUSE_MS = 250;

  private final Supplier<LinkEnvironment> environment;
  private final Map<String, Supervision> links = new ConcurrentHashMap<>();
  private MetadataClient.@Nullable Subscription images;

  /** The loops of one link, and the state in which they last saw it. */
  private final class Supervision {
    final SourceSync sync;
    final Comparisons comparisons;
    final List<Rounds> loops;
    List<Object> seen = List.of();
    long pauseMs;

    Supervision(LinkEnvironment node, String name) {
      sync = new SourceSync(node, name);
      comparisons = new Comparisons(node, name, sync);
      loops =
          List.of(
              new Rounds(vertx, sync::round, () -> pauseMs),
              new Rounds(
                  vertx,
                  () -> sync.promotion().enforceTimeLimit(sync.status().waitsFor()),
                  () -> pauseMs),
              new Rounds(vertx, new MirrorFacts(node, name)::round, () -> pauseMs));
    }

    void follow(LinkImage link, ClusterImage image) {
      Set<MirrorState> states = EnumSet.of(link.state());
      image
          .mirrorsOf(link.name())
          .forEach(topic -> states.add(topic.mirror().orElseThrow().state()));
      boolean isSwitching =
          states.contains(MirrorState.PROMOTING) || states.contains(MirrorState.FAILING_OVER);
      pauseMs =
          Math.min(
              isSwitching ? SWITCHING_PAUSE_MS : Long.MAX_VALUE,
              link.settings().get(LinkSettings.SYNC_INTERVAL_MS));
      List<Object> now = List.of(link, states);
      if (!now.equals(seen)) {
        seen = now;
        loops.forEach(Rounds::wake);
      }
    }

    void stop() {
      loops.forEach(Rounds::stop);
    }
  }

  /**
   * @param environment called once, on the verticle's context
   */
  public LinkVerticle(Supplier<LinkEnvironment> environment) {
    this.environment = environment;
  }

  @Override
  public Future<?> start() {
    LinkEnvironment node = environment.get();
    images = node.clients().metadata().onImage(image -> follow(node, image));
    return Future.succeededFuture();
  }

  private void follow(LinkEnvironment node, ClusterImage image) {
    Map<String, LinkImage> wanted =
        image.controller().equals(Optional.of(node.self())) ? image.links() : Map.of();
    for (String name : List.copyOf(links.keySet())) {
      if (!wanted.containsKey(name)) {
        Objects.requireNonNull(links.remove(name)).stop();
      }
    }
    wanted.forEach(
        (name, link) ->
            links.computeIfAbsent(name, first -> new Supervision(node, name)).follow(link, image));
  }

  /** Makes a {@link ComparisonReport}; empty unless this node supervises the link. Any thread. */
  public CompletionStage<JsonObject> compare(String about) {
    ComparisonReport.Subject subject = ComparisonReport.Subject.decode(about);
    Supervision link = links.get(subject.link());
    if (link == null) {
      return CompletableFuture.completedStage(new JsonObject());
    }
    Promise<ComparisonRequest> arrived = Promise.promise();
    Future<JsonObject> report =
        ComparisonReport.of(arrived.future().compose(link.comparisons::answer));
    context.runOnContext(now -> arrived.complete(subject.request()));
    return report.toCompletionStage();
  }

  /** The status of the links that this node supervises, by name; any thread. */
  public Map<String, LinkStatus> statuses() {
    Map<String, LinkStatus> statuses = new HashMap<>();
    links.forEach((name, link) -> statuses.put(name, link.sync.status()));
    return statuses;
  }

  @Override
  public Future<?> stop() {
    if (images != null) {
      images.close();
    }
    links.values().forEach(Supervision::stop);
    return Future.succeededFuture();
  }
}
