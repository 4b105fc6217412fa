package io.millrace.endpoint.admin;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Topics;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.config.SimilarNames;
import io.millrace.model.group.GroupReply.Listed;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The subject that a client wants to have explained.
 *
 * @param about such as {@code group G}; empty for everything
 */
record ProblemSubject(String about) {
  private String kind() {
    return about.split(" ", 2)[0];
  }

  private String name() {
    return about.substring(kind().length()).strip();
  }

  /**
   * Requires that there is such a thing, and that the client may describe it. Fails, or throws,
   * with an error that has names like the one that was asked for.
   */
  Future<?> require(AdminServices services, ClientAccess access) {
    switch (kind()) {
      case "" -> {}
      case "topic" -> requireTopic(name(), access);
      case "partition" -> {
        int end = Math.max(0, name().lastIndexOf(' '));
        Topics.requirePartition(
            requireTopic(name().substring(0, end).strip(), access),
            number(name().substring(end).strip()));
      }
      case "node" -> requireNode(services, access);
      case "link" -> {
        access.require(Operation.DESCRIBE);
        services.image().requireLink(name());
      }
      case "client" -> access.require(Operation.DESCRIBE);
      case "group" -> {
        return requireGroup(services, access);
      }
      default -> {
        return suggestKind(services, access);
      }
    }
    return Future.succeededFuture();
  }

  static TopicImage requireTopic(String name, ClientAccess access) {
    try {
      return access.requireTopic(Operation.DESCRIBE, name);
    } catch (StreamException e) {
      if (e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        throw e;
      }
      throw unknown(e.code(), "topic", name, topics(access));
    }
  }

  private static Collection<String> topics(ClientAccess access) {
    return access.topics(Operation.DESCRIBE).stream().map(topic -> topic.name().value()).toList();
  }

  private void requireNode(AdminServices services, ClientAccess access) {
    access.require(Operation.DESCRIBE);
    if (services.image().broker(new NodeId(number(name()))).isEmpty()) {
      throw new StreamException(
          ErrorCode.BROKER_NOT_FOUND,
          "there is no node %s; the node ids are: %s"
              .formatted(
                  name(),
                  services.image().brokers().stream()
                      .map(broker -> broker.id().toString())
                      .collect(Collectors.joining(", "))));
    }
  }

  private Future<?> requireGroup(AdminServices services, ClientAccess access) {
    return new GroupRequests(services, access)
        .ask(new GroupRequest.Describe(name()))
        .recover(
            cause -> {
              ErrorCode code = StreamException.of(cause).code();
              return code == ErrorCode.GROUP_ID_NOT_FOUND || code == ErrorCode.INVALID_GROUP_ID
                  ? groups(services, access)
                      .compose(all -> Future.failedFuture(unknown(code, "group", name(), all)))
                  : Future.failedFuture(explained(cause));
            });
  }

  /** Adds the next step to the timeout of a group's coordinator. */
  Throwable explained(Throwable failure) {
    return StreamException.of(failure).code() == ErrorCode.REQUEST_TIMED_OUT
        ? new StreamException(
            ErrorCode.REQUEST_TIMED_OUT,
            "the coordinator of group '%s' did not answer in time; 'millrace why' shows whether a node is down or partitions have no leader"
                .formatted(name()),
            failure)
        : failure;
  }

  private static Future<List<String>> groups(AdminServices services, ClientAccess access) {
    return new GroupRequests(services, access)
        .groups()
        .list(Set.of(), Set.of(), services.requestDeadline())
        .map(all -> all.stream().map(Listed::groupId).toList())
        .otherwise(List.of());
  }

  /** Somebody has typed a name alone, or something else. */
  private Future<?> suggestKind(AdminServices services, ClientAccess access) {
    return groups(services, access)
        .compose(
            groups -> {
              List<String> meant = new ArrayList<>();
              SimilarNames.meant(about, groups).forEach(name -> meant.add("group " + name));
              SimilarNames.meant(about, topics(access)).forEach(name -> meant.add("topic " + name));
              return Future.failedFuture(
                  invalid(
                      meant.isEmpty() ? "" : "; did you mean " + String.join(", ", meant) + "?"));
            });
  }

  private int number(String text) {
    if (!text.matches("\\d{1,9}")) {
      throw invalid("");
    }
    return Integer.parseInt(text);
  }

  private StreamException invalid(String more) {
    return new StreamException(
        ErrorCode.INVALID_REQUEST,
        "cannot explain '%s': expected group G, topic T, partition T 3, node 2, link L or client C%s"
            .formatted(about, more));
  }

  private static StreamException unknown(
      ErrorCode code, String kind, String name, Collection<String> names) {
    List<String> meant = SimilarNames.meant(name, names);
    return new StreamException(
        code,
        "there is no %s '%s'%s"
            .formatted(
                kind,
                name,
                !meant.isEmpty()
                    ? "; did you mean " + String.join(", ", meant) + "?"
                    : "; 'millrace %s list' shows all".formatted(kind)));
  }
}
