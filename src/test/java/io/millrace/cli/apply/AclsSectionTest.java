package io.millrace.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AclsSectionTest {
  @ParameterizedTest
  @CsvSource({
    "LITERAL, TOPIC, LITERAL, pay, false",
    "LITERAL, TOPIC, LITERAL, other, true",
    "LITERAL, GROUP, LITERAL, *, true",
    "PREFIXED, TOPIC, LITERAL, *, false",
    "PREFIXED, TOPIC, PREFIXED, p, false",
    "PREFIXED, TOPIC, PREFIXED, payroll, true",
    "PREFIXED, TOPIC, LITERAL, pay, true"
  })
  void shouldTellWhetherAResourceLosesItsLastAcl(
      PatternType removed, ResourceType type, PatternType kept, String name, boolean isLast) {
    assertThat(
            AclsSection.isLast(
                acl(ResourceType.TOPIC, removed, "pay"), List.of(acl(type, kept, name))))
        .isEqualTo(isLast);
  }

  private static Acl acl(ResourceType type, PatternType pattern, String name) {
    return new Acl(
        new ResourcePattern(type, pattern, name),
        Principal.parse("User:ann"),
        Acl.ANY_HOST,
        Operation.READ,
        Permission.ALLOW);
  }
}
