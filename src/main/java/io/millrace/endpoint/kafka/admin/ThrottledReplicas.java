package io.millrace.endpoint.kafka.admin;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The topic settings with which Kafka's tools name the replicas that a move throttles. Here that is
 * every replica that is being added, so the lists are accepted and not kept.
 */
final class ThrottledReplicas {

  private static final List<String> NAMES =
      List.of("leader.replication.throttled.replicas", "follower.replication.throttled.replicas");

  private ThrottledReplicas() {}

  /**
   * Takes the lists out of a request's settings.
   *
   * @param remove removes a setting by its name, and returns its value
   * @throws StreamException INVALID_CONFIG if a list is malformed
   */
  static void discard(Function<String, Optional<String>> remove) {
    NAMES.forEach(name -> remove.apply(name).ifPresent(list -> checkReplicas(name, list)));
  }

  private static void checkReplicas(String name, String list) {
    if (!Arrays.stream(list.split(",")).allMatch(each -> each.trim().matches("\\*|\\d+:\\d+|"))) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, name + " is neither * nor a list of partition:broker");
    }
  }
}
