package io.millrace.endpoint.kafka.admin;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.AuthorizedOperations;
import io.millrace.endpoint.kafka.Brokers;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBrokerCollection;
import org.apache.kafka.common.protocol.Errors;

/** Returns the brokers of the cluster (KIP-700). */
final class DescribeClusterHandler extends ApiHandler<DescribeClusterRequestData> {
  private static final int FENCED_VERSION = 2;
  private static final byte BROKERS = 1;

  DescribeClusterHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DESCRIBE_CLUSTER,
        DescribeClusterRequestData::new,
        0,
        2,
        Needs.PRINCIPAL);
  }

  @Override
  protected void handle(DescribeClusterRequestData request, KafkaCall call) {
    DescribeClusterResponseData response =
        new DescribeClusterResponseData().setEndpointType(request.endpointType());
    if (request.endpointType() != BROKERS) {
      call.answer(
          response
              .setErrorCode(Errors.MISMATCHED_ENDPOINT_TYPE.code())
              .setErrorMessage(
                  "this is a broker's listener; controllers have no listeners for clients"));
      return;
    }
    Brokers known = Brokers.of(call);
    DescribeClusterBrokerCollection brokers = new DescribeClusterBrokerCollection();
    for (Brokers.Broker broker : known.all(request.includeFencedBrokers())) {
      brokers.add(
          new DescribeClusterBroker()
              .setBrokerId(broker.id())
              .setHost(broker.address().host())
              .setPort(broker.address().port())
              .setRack(broker.rack())
              .setIsFenced(call.version() >= FENCED_VERSION && broker.fenced()));
    }
    call.answer(
        response
            .setClusterId(loop.image().clusterId())
            .setControllerId(known.controller())
            .setBrokers(brokers)
            .setClusterAuthorizedOperations(
                request.includeClusterAuthorizedOperations()
                    ? AuthorizedOperations.ofCluster(call.access())
                    : AuthorizedOperations.NOT_ASKED));
  }
}
