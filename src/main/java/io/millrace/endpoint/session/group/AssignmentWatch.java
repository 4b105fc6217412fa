package io.millrace.endpoint.session.group;

import io.millrace.bus.client.GroupClient;
import io.millrace.endpoint.access.GroupAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.group.GroupReply.Done;
import io.millrace.model.group.GroupRequest.AwaitNews;
import io.millrace.model.group.GroupRequest.Member;
import org.jspecify.annotations.Nullable;

/**
 * A long-poll request of a member to its group's coordinator that is answered as soon as a
 * heartbeat would change something, so that partitions move at once and not at the next regular
 * heartbeat. A coordinator of an earlier release does not answer it; the member then relies on its
 * heartbeats.
 *
 * <p>Threading: its session's.
 */
final class AssignmentWatch {
  private static final int WAIT_MS = 600_000;

  /**
   * After this many consecutive answers without a change, the watch waits for the next heartbeat.
   */
  private static final int MOST_IDLE_ANSWERS = 2;

  private final SessionLoop loop;
  private final GroupAccess groups;
  private final Runnable onNews;
  private GroupClient.@Nullable Asked<Done> asked;
  private int idleAnswers;

  /**
   * @param onNews sends a heartbeat
   */
  AssignmentWatch(SessionLoop loop, GroupAccess groups, Runnable onNews) {
    this.loop = loop;
    this.groups = groups;
    this.onNews = onNews;
  }

  /**
   * Sends the request unless one is pending; called after each heartbeat that was answered.
   *
   * @param changed whether that heartbeat changed something
   */
  @SuppressWarnings("ReferenceEquality") // The same request.
  void await(String group, Member member, boolean changed) {
    if (changed) {
      idleAnswers = 0;
    }
    if (asked != null) {
      return;
    }
    if (idleAnswers >= MOST_IDLE_ANSWERS) {
      idleAnswers = 0;
      return;
    }
    GroupClient.Asked<Done> question = groups.ask(new AwaitNews(group, member), loop.inMs(WAIT_MS));
    asked = question;
    question
        .answer()
        .onComplete(
            answer -> {
              if (asked != question) {
                return;
              }
              asked = null;
              if (answer.succeeded()) {
                idleAnswers++;
                onNews.run();
              }
            });
  }

  /** Stops the watch because the stream is no longer a member. */
  void stop() {
    GroupClient.Asked<Done> question = asked;
    asked = null;
    if (question != null) {
      question.forget();
    }
  }
}
