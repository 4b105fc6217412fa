package io.millrace.verticle;

import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.bus.request.ShardReply;
import io.millrace.bus.request.ShardRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyPage;
import io.millrace.model.KeyResult;
import io.millrace.model.OffsetResult;
import io.millrace.model.keys.RowBatches;
import io.millrace.model.share.ShareStatus;
import io.millrace.record.ReadResult;
import java.util.Optional;

/** The reply to a request that failed with an unexpected exception. */
public final class FailedRequest {
  private static final ErrorCode ERROR = ErrorCode.UNKNOWN_SERVER_ERROR;

  private FailedRequest() {}

  /** The reply; empty for a request without one. */
  public static Optional<ShardReply> reply(ShardRequest request) {
    long id = request.correlationId();
    return switch (request) {
      case ShardRequest.Append append ->
          Optional.of(
              new ShardReply.Appended(
                  id, append.entries().stream().map(FailedRequest::appended).toList()));
      case ShardRequest.SessionRead inSession -> reply(inSession.read());
      case ShardRequest.Read read -> {
        ReadResult failed = ReadResult.failed(ERROR, ERROR.sentence());
        yield Optional.of(
            new ShardReply.ReadDone(id, read.entries().stream().map(e -> failed).toList(), false));
      }
      case ShardRequest.FindOffsets find -> {
        OffsetResult failed = OffsetResult.failed(ERROR, ERROR.sentence());
        yield Optional.of(
            new ShardReply.OffsetsFound(id, find.entries().stream().map(e -> failed).toList()));
      }
      case ShardRequest.FindKeys find -> {
        KeyResult failed = KeyResult.failed(ERROR, ERROR.sentence());
        yield Optional.of(
            new ShardReply.KeysFound(id, find.partitions().stream().map(e -> failed).toList()));
      }
      case ShardRequest.ListKeys list -> {
        KeyPage failed = KeyPage.failed(ERROR, ERROR.sentence());
        yield Optional.of(
            new ShardReply.KeysListed(id, list.partitions().stream().map(e -> failed).toList()));
      }
      case ShardRequest.ReadRows read -> {
        RowBatches failed = RowBatches.failed(ERROR, ERROR.sentence());
        yield Optional.of(
            new ShardReply.RowsRead(id, read.entries().stream().map(e -> failed).toList()));
      }
      case ShardRequest.DescribeLogs describe -> {
        LogsReply.Result failed = LogsReply.Result.failed(ERROR, ERROR.sentence());
        yield Optional.of(
            new ShardReply.LogsDescribed(
                id, describe.partitions().stream().map(e -> failed).toList()));
      }
      case ShardRequest.Share share ->
          Optional.of(
              new ShardReply.Shared(
                  id,
                  share.request().entries().stream()
                      .map(e -> ShareResult.failed(e, ERROR, ERROR.sentence()))
                      .toList()));
      case ShardRequest.InspectShares inspect -> {
        ShareStatus failed = ShareStatus.failed(ERROR, ERROR.sentence());
        yield Optional.of(
            new ShardReply.SharesInspected(
                id, inspect.entries().stream().map(e -> failed).toList()));
      }
      case ShardRequest.DeleteRecords _ ->
          Optional.of(new ShardReply.RecordsDeleted(id, ERROR, ERROR.sentence(), -1));
      case ShardRequest.Joined _,
          ShardRequest.Follow _,
          ShardRequest.EndSession _,
          ShardRequest.Forget _,
          ShardRequest.SievedRead _,
          ShardRequest.ChangeSieve _ ->
          Optional.empty();
    };
  }

  private static BatchResult appended(ProduceRequest.Entry entry) {
    // If the buffer can still be cancelled, nothing was written; otherwise part of it may be in the
    // log.
    return entry.batch().cancel()
        ? BatchResult.failed(ERROR, ERROR.sentence())
        : BatchResult.failed(ErrorCode.UNKNOWN_OUTCOME, ErrorCode.UNKNOWN_OUTCOME.sentence());
  }
}
