package io.millrace.verticle.link;

import io.millrace.bus.client.TransactionClient;
import io.millrace.link.MirrorTopics;
import io.millrace.link.SourceException;
import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.group.GroupReply.DescribedMember;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.SubscriptionCodec;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.LinkImage;
import io.millrace.model.transaction.TransactionRequest;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The guard that keeps a source's ACLs off the groups and queues that read topics which are not
 * from that source, and off the transactional ids that are in use here.
 *
 * <p>Threading: the environment's context.
 */
public final class OwnGroups {
  private final LinkEnvironment node;
  private final TransactionClient transactions;
  private final SubscriptionCodec subscriptions;

  public OwnGroups(
      LinkEnvironment node, TransactionClient transactions, SubscriptionCodec subscriptions) {
    this.node = node;
    this.transactions = transactions;
    this.subscriptions = subscriptions;
  }

  /** Fails with a SourceException if an ACL that this cluster lacks has such a name. */
  public Future<Void> requireNoneIn(LinkImage link, List<Acl> acls) {
    Set<Acl> present = node.image().access().acls();
    List<Acl> added = acls.stream().filter(acl -> !present.contains(acl)).toList();
    return node.inTurn(names(added, ResourceType.GROUP).iterator(), name -> check(link, name))
        .compose(
            checked ->
                node.inTurn(
                    names(added, ResourceType.TRANSACTIONAL_ID).iterator(), this::checkProducer));
  }

  private static List<String> names(List<Acl> acls, ResourceType type) {
    return acls.stream()
        .map(Acl::pattern)
        .filter(pattern -> pattern.type() == type)
        .map(ResourcePattern::name)
        .distinct()
        .toList();
  }

  private Future<?> checkProducer(String id) {
    if (node.image().topic(InternalTopics.TRANSACTIONS).isEmpty()) {
      return Future.succeededFuture();
    }
    return transactions
        .ask(new TransactionRequest.Describe(id), node.deadlineNanos())
        .compose(
            reply ->
                switch (reply.error()) {
                  case TRANSACTIONAL_ID_NOT_FOUND -> Future.<Void>succeededFuture();
                  case NONE ->
                      Future.<Void>failedFuture(
                          "a producer has used it; first add the source's ACLs of that id with 'millrace acl add', or remove them there");
                  default -> Future.<Void>failedFuture(reply.reason());
                })
        .recover(failure -> refusal("transactional id", id, failure));
  }

  private static Future<Void> refusal(String kind, String name, Throwable failure) {
    return Future.failedFuture(
        new SourceException(
            LagCause.REFUSED,
            "no ACL is copied, because of %s '%s' here: %s"
                .formatted(kind, name, failure.getMessage())));
  }

  private Future<?> check(LinkImage link, String name) {
    return node.clients()
        .groups()
        .findCoordinator(name)
        .compose(found -> ifExists(checkGroup(link, name)))
        .compose(checked -> ifExists(checkQueue(link, name)))
        .compose(checked -> ifExists(checkMembers(link, name)))
        .recover(failure -> refusal("group", name, failure));
  }

  private Future<Void> checkMembers(LinkImage link, String name) {
    return node.askGroup(new GroupRequest.Describe(name))
        .map(
            group -> {
              group.members().forEach(member -> checkMember(link, member));
              return null;
            });
  }

  private void checkMember(LinkImage link, DescribedMember member) {
    List<String> topics =
        subscriptions
            .subscription(member.metadata())
            .map(SubscriptionCodec.Subscription::topics)
            .orElse(member.subscribedTopicNames());
    if (topics.isEmpty() && member.assignment().isEmpty()) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "it has a member whose topics are not known; try again, or leave it out with --groups-exclude");
    }
    topics.stream()
        .filter(TopicName::isValid)
        .forEach(topic -> requireCopy(link, node.image().topic(new TopicName(topic))));
    member.assignment().forEach(each -> requireCopy(link, node.image().topic(each.topicId())));
  }

  private Future<Void> checkGroup(LinkImage link, String name) {
    return node.askGroup(
            new GroupRequest.FetchOffsets(name, null, GroupRequest.NO_GENERATION, null, false))
        .map(
            reply -> {
              reply
                  .offsets()
                  .forEach(each -> requireCopy(link, node.image().topic(each.partition().topic())));
              return null;
            });
  }

  private Future<Void> checkQueue(LinkImage link, String name) {
    return node.askGroup(new GroupRequest.DescribeShareOffsets(name))
        .map(
            reply -> {
              reply
                  .offsets()
                  .forEach(
                      each -> requireCopy(link, node.image().topic(each.partition().topicId())));
              return null;
            });
  }

  private void requireCopy(LinkImage link, Optional<TopicImage> topic) {
    if (topic.isPresent()
        && topic
            .get()
            .mirror()
            .filter(of -> MirrorTopics.isFromSourceOf(node.image(), link, of))
            .isEmpty()) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "it reads a topic that is not from the link's source; leave it out with --groups-exclude, and give it ACLs with 'millrace acl add'");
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
