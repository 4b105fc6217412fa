package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.UrlOptions;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.Progress;
import io.millrace.protocol.stream.message.Subscribed;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The resume tokens of a subscription by URL, whose client keeps no offsets of its own. For any
 * other stream it sends the messages unchanged.
 *
 * <p>Threading: its session's.
 */
final class UrlTokens {
  /** The member's name, and the growth of the one position that a message moves. */
  private static final int MARGIN_BYTES = 48;

  /** Streams whose tokens differ only a little reserve the same room, and so share messages. */
  private static final int STEP_BYTES = 256;

  private final RecordStream stream;
  private final StreamSession session;
  private final UrlOptions.@Nullable Tokens mode;
  private boolean isStale;
  private boolean isDue;

  UrlTokens(RecordStream stream) {
    this.stream = stream;
    this.session = stream.session();
    UrlOptions url = session.urlOptions();
    this.mode = url == null ? null : url.tokens();
  }

  boolean isPeriodic() {
    return mode == UrlOptions.Tokens.PERIODIC;
  }

  private boolean isInNextMessage() {
    return isDue || isInEachMessage();
  }

  private boolean isInEachMessage() {
    return mode == UrlOptions.Tokens.EACH_MESSAGE;
  }

  /** The room that the next message needs for its token. */
  int reservedBytes() {
    return isInNextMessage()
        ? ((token().length() + MARGIN_BYTES) / STEP_BYTES + 1) * STEP_BYTES
        : 0;
  }

  /** Appends the token as a member to the beginning of a message that moves a cursor. */
  void writeMember(StreamCursor cursor, long nextOffset, ByteBuf head) {
    if (isInNextMessage()) {
      isDue = false;
      writeMember(stream.resumeToken().movedTo(cursor.partition(), nextOffset).toText(), head);
    }
  }

  private static void writeMember(String token, ByteBuf target) {
    ByteBufUtil.writeAscii(target, ",\"resumeToken\":\"" + token + "\"");
  }

  /** Adds the token to a complete message that moves a cursor. */
  void addTo(StreamCursor cursor, long nextOffset, ByteBuf message) {
    if (isInNextMessage()) {
      writeMember(cursor, nextOffset, reopened(message));
      message.writeByte('}');
    }
  }

  private static ByteBuf reopened(ByteBuf object) {
    return object.writerIndex(object.writerIndex() - 1);
  }

  /** A token takes the place of the positions, which would not fit for a hundred partitions. */
  void sendSubscribed() {
    if (!isInEachMessage()) {
      session.send(new Subscribed(stream.id(), stream.cursors.positions()));
      return;
    }
    ByteBuf message = session.encode(new Subscribed(stream.id(), List.of()));
    writeMember(token(), reopened(message));
    // A table's reader discards its rows when the topic has another id.
    stream.cursors.positions().stream()
        .findFirst()
        .ifPresent(
            any -> ByteBufUtil.writeAscii(message, ",\"topicId\":\"" + any.getTopicId() + "\""));
    session.transport().write(message.writeByte('}'));
  }

  /** Reports the records that a filter has skipped. */
  void sendProgress(long undecodableRecords) {
    List<Position> positions = isInEachMessage() ? List.of() : stream.cursors.positions();
    session.send(new Progress(stream.id(), positions, take(), undecodableRecords));
    session.liveness.onProgress();
  }

  /** The token for a message that is sent now. */
  String take() {
    isStale = false;
    isDue = false;
    return token();
  }

  void onRecordsSent() {
    isStale = true;
  }

  /**
   * Returns whether records have followed the last token. The next message then has a new one. It
   * does not come in {@code progress}, which a released reader without a filter may reject.
   */
  boolean onRound() {
    boolean isWanted = isPeriodic() && isStale;
    isDue = isWanted && session.format() == WireFormat.JSON;
    return isWanted;
  }

  private String token() {
    return stream.resumeToken().toText();
  }
}
