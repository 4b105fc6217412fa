package io.millrace.endpoint.admin;

import static io.millrace.model.ErasureStatus.UNTIL_DELETED;
import static io.millrace.model.access.Operation.DESCRIBE;

import io.millrace.bus.report.ErasureReport;
import io.millrace.bus.report.Reports;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.ErasureStatus.Copy;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;

/** The places that may keep erased records of a topic, and that an erasure does not change. */
final class ErasureCopies {
  private static final int MAX_NAMED_TOPICS = 20;

  /** A source does not know its mirrors, to which it is an ordinary Kafka cluster. */
  private static final Copy MIRRORS =
      new Copy(
          "mirrors",
          "mirrors in other clusters, if there are any, erase the records after they have copied"
              + " the marker; consumers' own copies are not erased",
          UNTIL_DELETED);

  private final ClientAccess access;
  private final TopicImage topic;

  ErasureCopies(ClientAccess access, TopicImage topic) {

    this.access = access;
    this.topic = topic;
  }

  /** Those that the nodes have reported, and all others. */
  Future<List<Copy>> list(Reports<ErasureReport> reports) {
    List<Copy> copies = new ArrayList<>();
    reports.byNode().values().forEach(report -> copies.addAll(report.copies()));
    copies.addAll(deadLetters());
    copies.add(MIRRORS);
    return Future.succeededFuture(copies);
  }

  /** A queue that has copied records may be deleted or changed since, so any such topic counts. */
  private List<Copy> deadLetters() {
    List<String> all =
        access.topics(DESCRIBE).stream()
            .filter(other -> other.settings().get(TopicSettings.DEAD_LETTERS))
            .filter(other -> !other.id().equals(topic.id()))
            .map(other -> other.name().value())
            .sorted()
            .toList();
    List<String> named = all.stream().limit(MAX_NAMED_TOPICS).toList();
    List<String> parts = new ArrayList<>(named);
    if (named.size() < all.size()) {
      parts.add(all.size() - named.size() + " more");
    }
    String description =
        "if a queue has read '%s', it may have copied the records to a dead-letter topic: %s"
            .formatted(topic.name(), String.join(", ", parts));
    return all.isEmpty()
        ? List.of()
        : List.of(new Copy("dead-letters", description, UNTIL_DELETED));
  }
}
