package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.cursor.StreamCursor;

/** The member of a group, as the {@link RecordStream} that reads for it sees it. */
public interface StreamMember {
  /** The client has changed its credit by this many records. */
  void onCredit(long records);

  /** The cursor has advanced, and this many records were sent. */
  void onDelivered(StreamCursor cursor, long records);

  /** The position in this partition was moved. */
  void onMoved(StreamCursor cursor);

  /** Whether the client commits, and not the server. */
  boolean isCommittedByClient();
}
