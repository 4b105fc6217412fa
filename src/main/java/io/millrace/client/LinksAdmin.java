package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.access.Acl;
import io.millrace.model.link.ComparisonRequest;
import io.millrace.model.link.LinkComparison;
import io.millrace.model.link.LinkDescription;
import io.millrace.model.link.MirrorOrigin;
import io.millrace.model.link.MirrorState;
import io.millrace.protocol.stream.AclEntries;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.LinkEntries;
import io.millrace.protocol.stream.message.CompareLink;
import io.millrace.protocol.stream.message.CopyLinkAcls;
import io.millrace.protocol.stream.message.DeleteLink;
import io.millrace.protocol.stream.message.DescribeLinks;
import io.millrace.protocol.stream.message.DescribeMirror;
import io.millrace.protocol.stream.message.LinkAclsCopied;
import io.millrace.protocol.stream.message.LinkChanged;
import io.millrace.protocol.stream.message.LinkCompared;
import io.millrace.protocol.stream.message.LinksDescribed;
import io.millrace.protocol.stream.message.MirrorDescribed;
import io.millrace.protocol.stream.message.PromoteLink;
import io.millrace.protocol.stream.message.StoreLink;
import io.millrace.protocol.stream.message.SwitchLink;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongFunction;
import org.apache.avro.specific.SpecificRecord;

/**
 * The requests of an {@link Admin} about links to other clusters. They fail with NOT_FOUND for an
 * unknown link.
 *
 * <p>Threading: as the admin client.
 */
public final class LinksAdmin {
  private final AdminRequests requests;

  LinksAdmin(AdminRequests requests) {
    this.requests = requests;
  }

  /** All links, ordered by name. */
  public Future<List<LinkDescription>> list() {
    return ask("");
  }

  public Future<LinkDescription> describe(String name) {
    return name.isEmpty()
        ? Future.failedFuture(
            new StreamException(ErrorCode.NOT_FOUND, "the name of the link is empty"))
        : ask(name).map(links -> links.get(0));
  }

  /**
   * The origin of a topic. It needs only the right to describe the topic.
   *
   * @return empty unless the topic is a read-only mirror
   */
  public Future<Optional<MirrorOrigin>> originOf(TopicName topic) {
    return requests.ask(
        id -> new DescribeMirror(id, topic.value()),
        true,
        MirrorDescribed.class,
        LinksAdmin::origin);
  }

  private static Optional<MirrorOrigin> origin(MirrorDescribed reply) {
    return reply.getLink().isEmpty()
        ? Optional.empty()
        : Optional.of(
            new MirrorOrigin(
                reply.getLink(),
                AclEntries.constant(MirrorState.class, reply.getState()),
                reply.getSourceTopic(),
                reply.getSource()));
  }

  private Future<List<LinkDescription>> ask(String name) {
    return requests.ask(
        id -> new DescribeLinks(id, name),
        true,
        LinksDescribed.class,
        reply -> reply.getLinks().stream().map(LinkEntries::toLink).toList());
  }

  /**
   * Creates a link. Whether its source answers shows in its description a moment later.
   *
   * @param settings see {@link io.millrace.model.config.LinkSettings}
   * @param overrides topic settings that its mirrors have in place of the source's
   */
  public Future<Void> create(
      String name, Map<String, String> settings, Map<String, String> overrides) {
    return store(name, Map.copyOf(settings), Map.copyOf(overrides), true);
  }

  /** Changes what {@link #create} takes; an empty text removes a value. */
  public Future<Void> alter(
      String name, Map<String, String> settings, Map<String, String> overrides) {
    return store(name, Map.copyOf(settings), Map.copyOf(overrides), false);
  }

  private Future<Void> store(
      String name, Map<String, String> settings, Map<String, String> overrides, boolean isNew) {
    return change(id -> new StoreLink(id, name, settings, overrides, isNew), true);
  }

  /**
   * Resumes or pauses, or begins a promotion or a failover, whose end shows in the description.
   *
   * @param state COPYING, PAUSED, PROMOTING or FAILING_OVER
   * @param topics by their names here; empty for the whole link
   */
  public Future<Void> switchTo(String name, MirrorState state, Collection<String> topics) {
    List<String> named = List.copyOf(topics);
    return change(id -> new SwitchLink(id, name, state.name(), named), true);
  }

  /** Whether the broker knows {@link #compare} and {@link #promote}. */
  public Future<Boolean> canCompare() {
    return requests.isSupported(Features.LINK_COMPARISONS);
  }

  /**
   * Begins a comparison of both sides, or asks for its state. The answer waits about a second for
   * the result. Until it is done, ask again by its id within two minutes.
   */
  public Future<LinkComparison> compare(String name, ComparisonRequest request) {
    return requests.ask(
        id ->
            new CompareLink(
                id, name, request.id(), request.topics(), request.accepted(), request.records()),
        true,
        LinkCompared.class,
        LinkEntries::toComparison);
  }

  /**
   * Begins a promotion, whose end shows in the description.
   *
   * @param topics by their names here; empty for the whole link
   * @param accepted the differences that do not hold it up, such as {@code group:billing}
   * @param timeoutMs the time after which the server calls it off
   */
  public Future<Void> promote(
      String name, Collection<String> topics, Collection<String> accepted, long timeoutMs) {
    List<String> named = List.copyOf(topics);
    List<String> differences = List.copyOf(accepted);
    return requests
        .ask(
            id -> new PromoteLink(id, name, named, differences, timeoutMs),
            true,
            LinkChanged.class,
            reply -> reply)
        .mapEmpty();
  }

  /** Deletes a link; fails with POLICY_VIOLATION while it has mirrors. */
  public Future<Void> delete(String name) {
    return change(id -> new DeleteLink(id, name), false);
  }

  private Future<Void> change(LongFunction<SpecificRecord> message, boolean repeatable) {
    return requests.ask(message, repeatable, LinkChanged.class, reply -> reply).mapEmpty();
  }

  /**
   * Adds the ACLs that the source has for the link's topics and for their clients' groups.
   *
   * @return those that this cluster did not have
   */
  public Future<List<Acl>> copyAcls(String name, boolean dryRun) {
    return requests.ask(
        id -> new CopyLinkAcls(id, name, dryRun),
        true,
        LinkAclsCopied.class,
        reply -> reply.getAcls().stream().map(AclEntries::toAcl).toList());
  }
}
