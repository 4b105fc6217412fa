package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.ErasureAdmin;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.endpoint.session.write.ErasedKeys;
import io.millrace.model.ErasureReceipt;
import io.millrace.model.ErasureStatus;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.collection.Buffers;
import io.millrace.protocol.stream.message.DescribeErasure;
import io.millrace.protocol.stream.message.Erase;
import io.millrace.protocol.stream.message.ErasePrefix;
import io.millrace.protocol.stream.message.Erased;
import io.millrace.protocol.stream.message.ErasureCopy;
import io.millrace.protocol.stream.message.ErasureDescribed;
import io.millrace.protocol.stream.message.ErasureObstacle;
import io.millrace.protocol.stream.message.MarkerPlace;
import io.millrace.protocol.stream.message.PrefixPreviewed;
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The handlers of requests that erase records, and that ask for the status of an erasure. */
final class ErasureHandlers {
  private ErasureHandlers() {}

  static Call<?> erase(SessionLoop loop, Erase message, ClientAccess access) {
    ByteBuffer key =
        message.getKey() == null ? null : ByteBuffer.wrap(Buffers.toArray(message.getKey()));
    return new Call<>(
        () -> erase(loop, message, key, new ErasureAdmin(loop.admin(), access)),
        receipt -> reply(message.getRequestId(), receipt));
  }

  private static Erased reply(long requestId, ErasureReceipt receipt) {
    return new Erased(
        requestId,
        receipt.id(),
        receipt.markers().stream()
            .map(marker -> new MarkerPlace(marker.partition(), marker.offset()))
            .toList());
  }

  static void erasePrefix(
      StreamSession session, ErasePrefix message, ByteBuf frame, ClientAccess access) {
    PrefixErasure erasure =
        new PrefixErasure(
            session.loop(),
            access,
            message.getTopic(),
            message.getPrefix(),
            () -> !session.isClosed());
    long id = message.getRequestId();
    Call<?> call =
        message.getDryRun()
            ? new Call<>(
                erasure::preview, size -> new PrefixPreviewed(id, size.keys(), size.records()))
            : new Call<>(erasure::erase, receipt -> reply(id, receipt));
    call.answer(Request.begin(session, message, frame.readableBytes()));
  }

  private static Future<ErasureReceipt> erase(
      SessionLoop loop, Erase message, @Nullable ByteBuffer key, ErasureAdmin admin) {
    if (key != null && message.getPartition() == -1 && message.getOffset() == -1) {
      return admin.eraseKey(
          message.getTopic(), topic -> ErasedKeys.formsOf(loop, topic, key, message.getExact()));
    } else if (key == null && message.getPartition() >= 0 && message.getOffset() >= 0) {
      return admin.eraseRecord(
          message.getTopic(),
          message.getPartition(),
          message.getOffset(),
          loop.decompressionBudgetBytes());
    }
    throw new StreamException(
        ErrorCode.INVALID_REQUEST, "expected either a key, or a partition and an offset");
  }

  static Call<?> describe(SessionLoop loop, DescribeErasure message, ClientAccess access) {
    return new Call<>(
        () ->
            new ErasureAdmin(loop.admin(), access)
                .describe(message.getTopic(), message.getErasureId(), message.getRewriteNow()),
        status -> reply(message.getRequestId(), status));
  }

  private static ErasureDescribed reply(long requestId, ErasureStatus status) {
    return new ErasureDescribed(
        requestId,
        status.isComplete(),
        status.waiting().stream()
            .map(one -> new ErasureObstacle(one.node(), one.partition(), one.reason()))
            .toList(),
        status.copies().stream()
            .map(copy -> new ErasureCopy(copy.kind(), copy.description(), copy.untilMs()))
            .toList());
  }
}
