package io.millrace.bus.wire;

import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import java.util.List;

/**
 * The converters of requests to the coordinators of queues' state, and of their replies. The number
 * of each record is its index in the list, so new ones go to the end.
 */
final class ShareShapes {
  static final RecordShape REQUESTS =
      ShapeFactory.body(
          ShareStateRequest.class,
          List.of(
              ShareStateRequest.Load.class,
              ShareStateRequest.LoadMore.class,
              ShareStateRequest.Write.class,
              ShareStateRequest.Describe.class,
              ShareStateRequest.Reset.class,
              ShareStateRequest.Delete.class,
              ShareStateRequest.FindNeeded.class,
              ShareStateRequest.Read.class));

  static final RecordShape REPLIES =
      ShapeFactory.body(
          ShareStateReply.class,
          List.of(
              ShareStateReply.Loaded.class,
              ShareStateReply.Written.class,
              ShareStateReply.Offsets.class));

  private ShareShapes() {}
}
