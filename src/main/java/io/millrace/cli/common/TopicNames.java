package io.millrace.cli.common;

import io.millrace.client.Admin;
import io.millrace.client.TopicDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.SimilarNames;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Look-up of topics by the names that people type. */
public final class TopicNames {
  private static final int MAX_TYPING_ERRORS = 2;

  private TopicNames() {}

  /**
   * The topic of this name.
   *
   * @throws StreamException UNKNOWN_TOPIC_OR_PARTITION that says which name may have been meant,
   *     and how the topic is created
   */
  public static TopicDetails find(Admin admin, String name) throws InterruptedException {
    try {
      return AdminSession.await(admin.describeTopics(List.of(new TopicName(name)))).get(0);
    } catch (StreamException e) {
      if (e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        throw e;
      }
      String meant =
          similar(
                  name,
                  AdminSession.await(admin.listTopics()).stream().map(TopicDetails::name).toList())
              .map(other -> " (did you mean '" + other + "'?)")
              .orElse("");
      throw new StreamException(
          e.code(),
          "there is no topic '%s'%s; create it with: millrace topic create %s"
              .formatted(name, meant, name),
          e);
    }
  }

  /** The name that differs from a typed one in a letter or two, or in upper and lower case. */
  static Optional<String> similar(String typed, Collection<String> names) {
    String wanted = typed.toLowerCase(Locale.ROOT);
    return names.stream()
        .filter(
            name -> SimilarNames.edits(wanted, name.toLowerCase(Locale.ROOT)) <= MAX_TYPING_ERRORS)
        .min(Comparator.comparingInt(name -> SimilarNames.edits(typed, name)));
  }
}
