package io.millrace.endpoint.kafka.admin;

import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.kafka.ApiHandler;
import io.millrace.endpoint.kafka.KafkaCall;
import io.millrace.endpoint.kafka.KafkaLoop;
import io.millrace.model.access.AccessImage;
import io.millrace.protocol.kafka.AclBindings;
import java.util.List;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.requests.DescribeAclsResponse;

/** Returns the ACLs that match a filter. */
final class DescribeAclsHandler extends ApiHandler<DescribeAclsRequestData> {
  DescribeAclsHandler(KafkaLoop loop) {
    super(
        loop,
        ApiMessageType.DESCRIBE_ACLS,
        DescribeAclsRequestData::new,
        1,
        3,
        Needs.to(DESCRIBE, CLUSTER));
  }

  @Override
  protected void handle(DescribeAclsRequestData request, KafkaCall call) {
    AccessImage access = call.access().administration().users(DESCRIBE);
    AclBindingFilter filter =
        AclBindings.filter(
            request.resourceTypeFilter(),
            request.resourceNameFilter(),
            request.patternTypeFilter(),
            request.principalFilter(),
            request.hostFilter(),
            request.operation(),
            request.permissionType());
    List<AclBinding> matching =
        access.acls().stream().map(AclBindings::of).filter(filter::matches).toList();
    call.answer(
        new DescribeAclsResponseData().setResources(DescribeAclsResponse.aclsResources(matching)));
  }
}
