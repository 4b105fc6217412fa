package io.millrace.protocol.kafka;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.jspecify.annotations.Nullable;

/** The conversion between this server's ACLs and those of kafka-clients. */
public final class AclBindings {
  private AclBindings() {}

  public static AclBinding of(Acl acl) {
    ResourcePattern pattern = acl.pattern();
    return new AclBinding(
        new org.apache.kafka.common.resource.ResourcePattern(
            org.apache.kafka.common.resource.ResourceType.fromCode(pattern.type().code()),
            pattern.name(),
            org.apache.kafka.common.resource.PatternType.fromCode(pattern.patternType().code())),
        new AccessControlEntry(
            acl.principal().toString(),
            acl.host(),
            AclOperation.fromCode(acl.operation().code()),
            AclPermissionType.fromCode(acl.permission().code())));
  }

  /**
   * @throws StreamException INVALID_REQUEST for what no ACL here can say
   */
  public static Acl toAcl(AclBinding binding) {
    return new Acl(
        new ResourcePattern(
            constant(ResourceType.class, binding.pattern().resourceType()),
            constant(PatternType.class, binding.pattern().patternType()),
            binding.pattern().name()),
        Principal.parse(binding.entry().principal()),
        binding.entry().host(),
        constant(Operation.class, binding.entry().operation()),
        constant(Permission.class, binding.entry().permissionType()));
  }

  public static AclBindingFilter filter(
      byte resourceType,
      @Nullable String resourceName,
      byte patternType,
      @Nullable String principal,
      @Nullable String host,
      byte operation,
      byte permission) {
    return new AclBindingFilter(
        new ResourcePatternFilter(
            org.apache.kafka.common.resource.ResourceType.fromCode(resourceType),
            resourceName,
            org.apache.kafka.common.resource.PatternType.fromCode(patternType)),
        new AccessControlEntryFilter(
            principal,
            host,
            AclOperation.fromCode(operation),
            AclPermissionType.fromCode(permission)));
  }

  /** The constant with the same name as Kafka's. */
  private static <T extends Enum<T>> T constant(Class<T> type, Enum<?> kafkas) {
    try {
      return Enum.valueOf(type, kafkas.name());
    } catch (IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "ACLs of this server have no " + kafkas, e);
    }
  }
}
