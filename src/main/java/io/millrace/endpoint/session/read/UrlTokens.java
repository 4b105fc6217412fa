package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.UrlOptions;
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

  UrlTokens(RecordStream stream) {
    this.stream = stream;
    this.session = stream.session();
    UrlOptions url = session.urlOptions();
    this.mode = url == null ? null : url.tokens();
  }

  boolean isPeriodic() {
    return mode == UrlOptions.Tokens.PERIODIC;
  }

  boolean isInEachMessage() {
    return mode == UrlOptions.Tokens.EACH_MESSAGE;
  }

  /** The room that the next message needs for its token. */
  int reservedBytes() {
    return isInEachMessage()
        ? ((token().length() + MARGIN_BYTES) / STEP_BYTES + 1) * STEP_BYTES
        : 0;
  }

  /** Appends the token as a member to the beginning of a message that moves a cursor. */
  void writeMember(StreamCursor cursor, long nextOffset, ByteBuf head) {
    if (isInEachMessage()) {
      writeMember(stream.resumeToken().movedTo(cursor.partition, nextOffset).toText(), head);
    }
  }

  private static void writeMember(String token, ByteBuf target) {
    ByteBufUtil.writeAscii(target, ",\"resumeToken\":\"" + token + "\"");
  }

  /** Adds the token to a complete message that moves a cursor. */
  void addTo(StreamCursor cursor, long nextOffset, ByteBuf message) {
    if (isInEachMessage()) {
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
      session.send(new Subscribed(stream.id(), stream.positions()));
      return;
    }
    ByteBuf message = session.encode(new Subscribed(stream.id(), List.of()));
    writeMember(token(), reopened(message));
    session.transport().write(message.writeByte('}'));
  }

  /** Reports the records that a filter has skipped. */
  void sendProgress(long undecodableRecords) {
    List<Position> positions = isInEachMessage() ? List.of() : stream.positions();
    session.send(new Progress(stream.id(), positions, take(), undecodableRecords));
  }

  /** The token for a message that is sent now. */
  String take() {
    isStale = false;
    return token();
  }

  void onRecordsSent() {
    isStale = true;
  }

  /** Sends a token if records have followed the last one; with the positions if they fit. */
  void onRound(long undecodableRecords) {
    if (!isPeriodic() || !isStale || stream.isInBatch()) {
      return;
    }
    String token = take();
    ByteBuf message =
        session.encode(new Progress(stream.id(), stream.positions(), token, undecodableRecords));
    if (message.readableBytes() > session.messageMaxBytes()) {
      message.release();
      message = session.encode(new Progress(stream.id(), List.of(), token, undecodableRecords));
    }
    session.transport().write(message);
  }

  private String token() {
    return stream.resumeToken().toText();
  }
}
