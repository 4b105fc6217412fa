package io.millrace.client;

import io.millrace.client.PendingRequests.Reply;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.message.GetMetadata;
import io.millrace.protocol.stream.message.MetadataReply;
import io.millrace.protocol.stream.message.TopicDescription;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Fetches the metadata of the topics that a producer sends to: of new ones until they are known, of
 * known ones when it may be out of date or has not been fetched for long.
 *
 * <p>Threading: the loop.
 */
final class TopicDirectory {
  private final Connection connection;
  private final int requestTimeoutMs;
  private final JitteredBackoff backoff;
  private final EventLoop loop;
  private final ProducerTopics topics;

  private final Map<String, StreamException> lastFailures = new LinkedHashMap<>();
  private final Set<String> wanted = new TreeSet<>();
  private boolean asking;
  private boolean waiting;
  private boolean closed;
  private int failures;

  TopicDirectory(
      Connection connection,
      int requestTimeoutMs,
      JitteredBackoff backoff,
      EventLoop loop,
      ProducerTopics topics) {
    this.connection = connection;
    this.requestTimeoutMs = requestTimeoutMs;
    this.backoff = backoff;
    this.loop = loop;
    this.topics = topics;
  }

  /** Asks for the metadata of a topic, soon and until it is answered. */
  void want(String topic) {
    if (wanted.add(topic) && !asking && !waiting) {
      ask();
    }
  }

  /** Why a topic is not known yet. */
  StreamException failureOf(String topic) {
    StreamException failure = lastFailures.get(topic);
    return failure == null ? connection.channel().lastFailure() : failure;
  }

  private void ask() {
    waiting = false;
    if (wanted.isEmpty() || closed) {
      return;
    }
    asking = true;
    List<String> topics = List.copyOf(wanted);
    connection.request(
        id -> new GetMetadata(id, topics),
        requestTimeoutMs,
        Reply.of(
            MetadataReply.class,
            reply -> onMetadata(topics, reply),
            failure -> onFailure(topics, failure)));
  }

  private void onMetadata(List<String> asked, MetadataReply reply) {
    Map<String, TopicDescription> byName = new LinkedHashMap<>();
    reply.getTopics().forEach(topic -> byName.put(topic.getName(), topic));
    List<TopicDescription> found = new ArrayList<>();
    for (String topic : asked) {
      TopicDescription description = byName.get(topic);
      ErrorCode error =
          description == null
              ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
              : ErrorCode.of(description.getErrorCode());
      if (description != null && error == ErrorCode.NONE) {
        wanted.remove(topic);
        lastFailures.remove(topic);
        found.add(description);
      } else {
        onMissing(topic, error);
      }
    }
    asking = false;
    found.forEach(
        topic ->
            topics.onTopic(
                topic.getName(),
                topic.getTopicId(),
                topic.getPartitions().size(),
                topic.getSettings()));
    again(wanted.isEmpty());
  }

  private void onMissing(String topic, ErrorCode error) {
    StreamException failure =
        new StreamException(error, "topic " + topic + ": " + error.sentence());
    if (error.retriable()) {
      lastFailures.put(topic, failure);
      topics.onMissing(topic, failure);
    } else {
      wanted.remove(topic);
      topics.onHopeless(topic, failure);
    }
  }

  private void onFailure(List<String> asked, StreamException failure) {
    asking = false;
    if (failure.code() == ErrorCode.UNSUPPORTED_VERSION) {
      asked.forEach(wanted::remove);
      asked.forEach(topic -> topics.onHopeless(topic, failure));
      again(wanted.isEmpty());
      return;
    }
    asked.forEach(topic -> lastFailures.put(topic, failure));
    again(false);
  }

  private void again(boolean satisfied) {
    failures = satisfied ? 0 : failures + 1;
    if (!satisfied && !waiting && !asking && !closed) {
      waiting = true;
      loop.schedule(backoff.delayMs(failures), this::ask);
    }
  }

  /** Asks no more. */
  void close() {
    closed = true;
  }
}
