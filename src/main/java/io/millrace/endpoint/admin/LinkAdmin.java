package io.millrace.endpoint.admin;

import io.millrace.bus.report.ComparisonReport;
import io.millrace.bus.report.LinkReport;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.endpoint.access.Needs;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.ComparisonRequest;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.LinkChange;
import io.millrace.model.link.LinkComparison;
import io.millrace.model.link.LinkDescription;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorImage.PartitionEnd;
import io.millrace.model.link.MirrorOrigin;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.millrace.model.link.PromotionTerms;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The operations that describe and change links to other clusters. */
public final class LinkAdmin {
  public static final Needs TO_DESCRIBE = Needs.to(Operation.DESCRIBE, ResourceType.CLUSTER);
  public static final Needs TO_DESCRIBE_MIRROR =
      Needs.to(Operation.DESCRIBE, ResourceType.TOPIC)
          .and(Operation.DESCRIBE, ResourceType.CLUSTER);
  public static final Needs TO_CHANGE = Needs.to(Operation.ALTER, ResourceType.CLUSTER);

  /** Descriptions within this time share the nodes' reports. */
  private static final long SHARED_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  private static final int MAX_TOPICS = 10_000;

  private final AdminServices services;
  private final ClientAccess access;

  /** The reader of the ACLs that a link's source has for some topics, by their names there. */
  @FunctionalInterface
  public interface SourceAcls {
    Future<List<Acl>> of(LinkImage link, List<TopicName> topics);
  }

  public LinkAdmin(AdminServices services, ClientAccess access) {
    this.services = services;
    this.access = access;
  }

  /**
   * Describes links with their mirrors.
   *
   * @param name empty for all
   */
  public Future<List<LinkDescription>> describe(String name) {
    access.require(Operation.DESCRIBE);
    ClusterImage image = services.image();
    List<LinkImage> links =
        name.isEmpty() ? List.copyOf(image.links().values()) : List.of(image.requireLink(name));
    return links.isEmpty()
        ? Future.succeededFuture(List.of())
        : LinkReport.ask(
                services.clients().reports(),
                image,
                name,
                services.time().monotonicNanos() / SHARED_NANOS)
            .map(report -> links.stream().map(link -> describe(image, link, report)).toList());
  }

  private LinkDescription describe(ClusterImage image, LinkImage link, LinkReport report) {
    return new LinkDescription(
        link.name(),
        link.state(),
        link.settings().given(),
        link.overrides(),
        report.links().getOrDefault(link.name(), LinkStatus.UNKNOWN),
        image.mirrorsOf(link.name()).stream().map(topic -> describe(topic, report)).toList());
  }

  private LinkDescription.Mirror describe(TopicImage topic, LinkReport report) {
    MirrorImage mirror = topic.mirror().orElseThrow();
    List<LinkDescription.Partition> partitions =
        mirror
            .ending()
            .map(
                ending ->
                    ending.ends().stream()
                        .map(end -> new LinkDescription.Partition(end, -1, LagCause.NONE, "")))
            .orElseGet(
                () ->
                    topic.partitions().stream()
                        .map(
                            each ->
                                describe(
                                    report.partitions().get(topic.partitionId(each.partition())))))
            .toList();
    return new LinkDescription.Mirror(
        topic.name().value(),
        mirror.source().value(),
        mirror.state(),
        mirror.reason(),
        mirror.ending().map(MirrorImage.Ending::timeMs).orElse(-1L),
        mirror.gaps(),
        partitions);
  }

  private LinkDescription.Partition describe(@Nullable MirrorStatus status) {
    return status == null
        ? new LinkDescription.Partition(
            PartitionEnd.UNKNOWN, -1, LagCause.REPLICAS, "its leader here has not reported")
        : new LinkDescription.Partition(
            status.end(),
            status.behindMs(services.time().wallClockMs()),
            status.cause(),
            status.reason());
  }

  /** The origin of a topic that the client may describe; empty unless it is a read-only mirror. */
  public Optional<MirrorOrigin> originOf(TopicImage topic) {
    return topic
        .readOnlyMirror()
        .map(
            mirror ->
                new MirrorOrigin(
                    mirror.link(), mirror.state(), mirror.source().value(), sourceOf(mirror)));
  }

  private String sourceOf(MirrorImage mirror) {
    LinkImage link = services.image().links().get(mirror.link());
    return link != null
            && NamedResources.isVisible(ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME, access)
        ? link.source()
        : "";
  }

  /**
   * Creates a link, or changes its settings; an empty text removes a value.
   *
   * @param overrides topic settings for its mirrors
   */
  public Future<Void> store(
      String name, Map<String, String> settings, Map<String, String> overrides, boolean isNew) {
    access.require(Operation.ALTER);
    // Before they are sent, so that a password given by mistake does not reach the audit log.
    LinkSettings.of(Map.of()).effective(settings);
    TopicSettings.of(Map.of()).effective(overrides);
    return change(name, new LinkChange.StoreLink(settings, overrides, isNew));
  }

  public Future<Void> delete(String name) {
    return change(name, new LinkChange.DeleteLink());
  }

  /**
   * Resumes, pauses, or begins a promotion or a failover.
   *
   * @param topics by their names here; empty for the whole link
   */
  public Future<Void> switchTo(String name, MirrorState state, List<String> topics) {
    return state == MirrorState.PROMOTING
        ? promote(name, topics, List.of(), Long.MAX_VALUE)
        : change(name, new LinkChange.SwitchLink(state, names(topics)));
  }

  /**
   * Begins a promotion, or gives the one that is under way these terms.
   *
   * @param accepted the differences that do not hold it up
   * @param timeoutMs {@link Long#MAX_VALUE} for no limit
   */
  public Future<Void> promote(
      String name, List<String> topics, List<String> accepted, long timeoutMs) {
    access.require(Operation.ALTER);
    PromotionTerms.requireNames(accepted);
    if (timeoutMs < 0) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "timeoutMs is %s, expected 0 or more".formatted(timeoutMs));
    }
    long nowMs = services.time().wallClockMs();
    long deadlineMs = nowMs + Math.min(timeoutMs, Long.MAX_VALUE - nowMs);
    return access
        .controller()
        .execute(new ControllerCommand.PromoteLink(name, names(topics), deadlineMs, accepted))
        .mapEmpty();
  }

  /**
   * Begins a comparison of both sides, or tells its state. It needs the right to change links,
   * since it shows all that the link's user may see at the source.
   */
  public Future<LinkComparison> compare(String name, ComparisonRequest request) {
    access.require(Operation.ALTER);
    ClusterImage image = services.image();
    image.requireLink(name);
    PromotionTerms.requireNames(request.accepted());
    Set<TopicName> mirrors =
        image.mirrorsOf(name).stream().map(TopicImage::name).collect(Collectors.toSet());
    for (TopicName topic : names(request.topics())) {
      if (!mirrors.contains(topic)) {
        throw new StreamException(
            ErrorCode.NOT_FOUND, "link '%s' has no mirror '%s'".formatted(name, topic));
      }
    }
    return ComparisonReport.ask(
        services.clients().reports(), new ComparisonReport.Subject(name, request));
  }

  private static List<TopicName> names(List<String> topics) {
    if (topics.size() > MAX_TOPICS) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "%s topics are named, expected at most %s".formatted(topics.size(), MAX_TOPICS));
    }
    return topics.stream().map(TopicName::new).toList();
  }

  private Future<Void> change(String name, LinkChange change) {
    access.require(Operation.ALTER);
    return access.controller().execute(new ControllerCommand.ChangeLink(name, change)).mapEmpty();
  }

  /**
   * Adds the ACLs that the source has for the link's topics and for their clients' groups.
   *
   * @return those that this cluster did not have
   */
  public Future<List<Acl>> copyAcls(String name, boolean dryRun) {
    access.require(Operation.ALTER);
    ClusterImage image = services.image();
    LinkImage link = image.requireLink(name);
    return services
        .sourceAcls()
        .of(
            link,
            image.mirrorsOf(name).stream()
                .map(topic -> topic.mirror().orElseThrow().source())
                .toList())
        .map(
            all ->
                all.stream()
                    .filter(
                        acl -> !access.administration().users(Operation.ALTER).acls().contains(acl))
                    .toList())
        .compose(
            added ->
                dryRun || added.isEmpty()
                    ? Future.succeededFuture(added)
                    : access.administration().copyAcls(added).map(added));
  }
}
