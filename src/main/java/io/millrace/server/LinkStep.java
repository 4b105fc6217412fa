package io.millrace.server;

import io.millrace.bus.client.NodeClients;
import io.millrace.diagnosis.LinkProblems;
import io.millrace.diagnosis.ProblemSource;
import io.millrace.link.MirrorAcls;
import io.millrace.link.Mirrors;
import io.millrace.link.SourceException;
import io.millrace.link.kafka.SourceClusters;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicName;
import io.millrace.model.access.Acl;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.link.LinkImage;
import io.millrace.protocol.kafka.ConsumerProtocolCodec;
import io.millrace.verticle.link.LinkEnvironment;
import io.millrace.verticle.link.LinkStatuses;
import io.millrace.verticle.link.LinkVerticle;
import io.millrace.verticle.link.OwnGroups;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The start step of links. Their sources exist before it, since a shard asks them as soon as it
 * leads a mirror.
 */
final class LinkStep implements StartStep {
  private static final long TIMEOUT_MS = 10_000;

  private final VertxStep loops;
  private final SettingValues settings;
  private final SourceClusters sources;
  private final Mirrors mirrors;
  private final Supplier<OwnGroups> ownGroups;
  private final LinkVerticle verticle;
  private final LinkStatuses statuses;
  private @Nullable String deployment;

  /**
   * @param clients of the context that calls it
   */
  LinkStep(
      SettingValues settings,
      VertxStep loops,
      Supplier<NodeId> self,
      Supplier<ClusterImage> images,
      Supplier<NodeClients> clients) {
    this.loops = loops;
    this.settings = settings;
    this.sources = new SourceClusters(settings, images, LinkStep::startThread, TimeSource.SYSTEM);
    this.mirrors = new Mirrors(sources::of);
    Supplier<LinkEnvironment> environments = () -> environment(self.get(), clients.get());
    this.ownGroups =
        () ->
            new OwnGroups(
                environments.get(), clients.get().transactions(), new ConsumerProtocolCodec());
    this.verticle = new LinkVerticle(environments);
    this.statuses = new LinkStatuses(images, mirrors, verticle::statuses, TimeSource.SYSTEM);
  }

  private static void startThread(String link, Runnable loop) {
    Thread thread = new Thread(loop, "link-" + link);
    thread.setDaemon(true);
    thread.start();
  }

  private LinkEnvironment environment(NodeId self, NodeClients own) {
    return new LinkEnvironment(
        loops.vertx().getOrCreateContext(), self, settings, own, mirrors, TimeSource.SYSTEM);
  }

  @Override
  public String name() {
    return "links";
  }

  Mirrors mirrors() {
    return mirrors;
  }

  /** Called on any thread when the node has a new image. */
  void onImage() {
    sources.closeOutdated();
  }

  Future<JsonObject> report(String about) {
    return Future.succeededFuture(statuses.report(about));
  }

  Future<JsonObject> compare(String about) {
    return Future.fromCompletionStage(verticle.compare(about), loops.vertx().getOrCreateContext());
  }

  ProblemSource problems() {
    return new LinkProblems(
        mirrors::statuses,
        verticle::statuses,
        settings.get(ServerSettings.PROBLEM_DELAY_MS),
        TimeSource.SYSTEM);
  }

  /** The ACLs of a link's source that its mirrors need; completes on the calling context. */
  Future<List<Acl>> acls(LinkImage link, List<TopicName> topics) {
    return Future.fromCompletionStage(
            MirrorAcls.read(mirrors.source(link.name()), link, topics),
            loops.vertx().getOrCreateContext())
        .compose(acls -> ownGroups.get().requireNoneIn(link, acls).map(acls))
        .recover(
            failure ->
                Future.failedFuture(
                    new StreamException(
                        ErrorCode.POLICY_VIOLATION,
                        SourceException.of(failure).toReply().reason())));
  }

  @Override
  public void start() throws Exception {
    statuses.measure(loops.metrics());
    deployment = loops.deploy(verticle, "starting the links");
  }

  @Override
  public void stop() throws Exception {
    try {
      if (deployment != null) {
        Futures.await(loops.vertx().undeploy(deployment), TIMEOUT_MS, "stopping the links");
      }
    } finally {
      sources.close();
    }
  }
}
