package io.millrace.endpoint.kafka.admin;

import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaLoop;
import java.util.List;
import java.util.stream.Stream;

/** The APIs that administer topics, settings, rights and the cluster. */
public final class AdminApis {
  private AdminApis() {}

  /** Creates their handlers for one event loop. */
  public static List<ApiHandler<?>> of(KafkaLoop loop) {
    return Stream.concat(enabled(loop), DisabledApiHandler.all(loop)).toList();
  }

  private static Stream<ApiHandler<?>> enabled(KafkaLoop loop) {
    return Stream.of(
        new CreateTopicsHandler(loop),
        new DeleteTopicsHandler(loop),
        new CreatePartitionsHandler(loop),
        new DeleteRecordsHandler(loop),
        new DescribeConfigsHandler(loop),
        new ListConfigResourcesHandler(loop),
        new AlterConfigsHandler(loop),
        new IncrementalAlterConfigsHandler(loop),
        new DescribeClusterHandler(loop),
        new DescribeQuorumHandler(loop),
        new DescribeLogDirsHandler(loop),
        new AlterReplicaLogDirsHandler(loop),
        new DescribeProducersHandler(loop),
        new DescribeClientQuotasHandler(loop),
        new AlterClientQuotasHandler(loop),
        new DescribeAclsHandler(loop),
        new CreateAclsHandler(loop),
        new DeleteAclsHandler(loop),
        new DescribeUserScramCredentialsHandler(loop),
        new AlterUserScramCredentialsHandler(loop),
        new ElectLeadersHandler(loop),
        new AlterPartitionReassignmentsHandler(loop),
        new ListPartitionReassignmentsHandler(loop));
  }
}
