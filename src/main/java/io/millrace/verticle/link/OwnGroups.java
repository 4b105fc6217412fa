package io.millrace.verticle.link;

import io.millrace.link.SourceException;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LagCause;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;

/**
 * The guard that keeps a source's ACLs off the groups and queues that read this cluster's own
 * topics.
 *
 * <p>Threading: the environment's context.
 */
public final class OwnGroups {
  private final LinkEnvironment node;

  public OwnGroups(LinkEnvironment node) {
    this.node = node;
  }

  /** Fails with a SourceException if one of these ACLs names such a group. */
  public Future<Void> requireNoneIn(List<Acl> acls) {
    return node.inTurn(
        acls.stream()
            .map(Acl::pattern)
            .filter(pattern -> pattern.type() == ResourceType.GROUP)
            .map(ResourcePattern::name)
            .distinct()
            .iterator(),
        this::check);
  }

  private Future<?> check(String name) {
    return node.groups()
        .findCoordinator(name)
        .compose(found -> ifExists(checkGroup(name)))
        .compose(checked -> ifExists(checkQueue(name)))
        .recover(
            failure ->
                Future.failedFuture(
                    new SourceException(
                        LagCause.REFUSED,
                        "no ACL is copied, because of group '%s' here: %s"
                            .formatted(name, failure.getMessage()))));
  }

  private Future<Void> checkGroup(String name) {
    return node.askGroup(
            new GroupRequest.FetchOffsets(name, null, GroupRequest.NO_GENERATION, null, false))
        .map(
            reply -> {
              reply
                  .offsets()
                  .forEach(each -> requireCopy(node.image().topic(each.partition().topic())));
              return null;
            });
  }

  private Future<Void> checkQueue(String name) {
    return node.askGroup(new GroupRequest.DescribeShareOffsets(name))
        .map(
            reply -> {
              reply
                  .offsets()
                  .forEach(each -> requireCopy(node.image().topic(each.partition().topicId())));
              return null;
            });
  }

  private static void requireCopy(Optional<TopicImage> topic) {
    if (topic.isPresent() && topic.get().mirror().isEmpty()) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "it reads a topic that no link has copied; leave it out with --groups-exclude, and give it ACLs with 'millrace acl add'");
    }
  }

  private static Future<Void> ifExists(Future<Void> checked) {
    return checked.recover(
        failure ->
            failure instanceof StreamException refusal
                    && refusal.code() == ErrorCode.GROUP_ID_NOT_FOUND
                ? Future.succeededFuture()
                : Future.failedFuture(failure));
  }
}
