package io.millrace.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.LinkSettings;
import io.millrace.model.link.LinkImage;
import io.millrace.model.link.MirrorState;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MirrorAclsTest {
  @ParameterizedTest
  @CsvSource({"LITERAL, *, ''", "PREFIXED, o, ''", "LITERAL, *, east."})
  void shouldNarrowPatternsToWhatIsCopied(PatternType kind, String name, String prefix) {
    // given
    LinkImage link =
        new LinkImage(
            "old", MirrorState.COPYING, LinkSettings.of(Map.of("prefix", prefix)), Map.of());
    List<Acl> source =
        Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
            .map(type -> allow(type, kind, name))
            .toList();

    // when
    List<Acl> copies = MirrorAcls.of(source, link, List.of("orders"), List.of("office", "*"));

    // then
    assertThat(copies)
        .containsExactly(
            allow(ResourceType.TOPIC, PatternType.LITERAL, prefix + "orders"),
            allow(ResourceType.GROUP, PatternType.LITERAL, "office"));
  }

  @ParameterizedTest
  @CsvSource({"GROUP, *, bob", "GROUP, ann, Group:guests", "TRANSACTIONAL_ID, *, bob"})
  void shouldKeepADenialOfAPrincipalWithoutAclsOnTheMirrors(
      ResourceType type, String allowed, String denied) {
    // given
    LinkImage link = new LinkImage("old", MirrorState.COPYING, LinkSettings.of(Map.of()), Map.of());
    List<Acl> needed =
        List.of(
            acl(ResourceType.TOPIC, "orders", "ann", Permission.ALLOW),
            acl(type, "office", allowed, Permission.ALLOW),
            acl(type, "office", denied, Permission.DENY));
    List<Acl> source =
        Stream.concat(needed.stream(), Stream.of(acl(type, "other", denied, Permission.DENY)))
            .toList();

    // when
    List<Acl> copies = MirrorAcls.of(source, link, List.of("orders"), List.of());

    // then
    assertThat(copies).isEqualTo(needed);
  }

  private static Acl acl(ResourceType type, String name, String principal, Permission permission) {
    return new Acl(
        new ResourcePattern(type, PatternType.LITERAL, name),
        new Principal(principal),
        "*",
        Operation.ALL,
        permission);
  }

  private static Acl allow(ResourceType type, PatternType kind, String name) {
    return new Acl(
        new ResourcePattern(type, kind, name),
        Principal.EVERYONE,
        "*",
        Operation.ALL,
        Permission.ALLOW);
  }
}
