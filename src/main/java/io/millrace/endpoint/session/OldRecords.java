package io.millrace.endpoint.session;

import io.millrace.diagnosis.ExpiredWrites;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.message.PlainRecord;
import java.util.List;

/** The check of a session's writes for {@link ExpiredWrites}, once their records are stored. */
public final class OldRecords {
  private OldRecords() {}

  /** Checks plain records. One without a timestamp gets the present time. */
  public static void check(StreamSession session, TopicImage topic, List<PlainRecord> records) {
    long newestMs = -1;
    for (PlainRecord record : records) {
      Long timestampMs = record.getTimestampMs();
      if (timestampMs == null) {
        return;
      }
      newestMs = Math.max(newestMs, timestampMs);
    }
    check(session, topic, newestMs);
  }

  /** Checks a write by the timestamp of its newest record; -1 for none. */
  public static void check(StreamSession session, TopicImage topic, long newestMs) {
    SessionLoop loop = session.loop();
    if (ExpiredWrites.isOld(newestMs, loop.time().wallClockMs())) {
      GroupRequest.ClientOrigin origin = session.origin();
      loop.services()
          .journal()
          .refusals()
          .expiredWrites()
          .onWrite(
              origin.clientId(),
              origin.clientHost(),
              topic,
              loop.settings().ofTopic(topic),
              newestMs);
    }
  }
}
