package io.millrace.endpoint.kafka.share;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.CoordinatorCalls;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.StreamException;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.ShareOffset;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiMessage;

/** The handler of an API of share groups. */
abstract class ShareApiHandler<T extends ApiMessage> extends ApiHandler<T> {
  ShareApiHandler(
      KafkaLoop loop,
      ApiMessageType api,
      Supplier<T> empty,
      int minVersion,
      int maxVersion,
      Needs needs) {
    super(loop, api, empty, minVersion, maxVersion, needs);
  }

  /** Changes the offsets of a group; an error becomes the API's error response. */
  final void change(
      KafkaCall call,
      GroupRequest<GroupReply.ShareOffsets> request,
      Function<List<ShareOffset>, ApiMessage> response) {
    CoordinatorCalls.ask(
        call,
        request,
        reply -> {
          if (reply.error().isError()) {
            call.fail(
                CoordinatorCalls.undecided(
                    new StreamException(reply.error().code(), reply.error().reason())));
          } else {
            call.answer(response.apply(reply.offsets()));
          }
        });
  }
}
