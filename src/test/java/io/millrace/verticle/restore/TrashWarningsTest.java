package io.millrace.verticle.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.NodeId;
import io.millrace.model.RestoreRequest;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicImage;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TrashWarningsTest {
  private static Acl acl(String user, Operation operation, PatternType type, String name) {
    return new Acl(
        new ResourcePattern(ResourceType.TOPIC, type, name),
        new Principal(user),
        Acl.ANY_HOST,
        operation,
        Permission.ALLOW);
  }

  @Test
  void shouldNameTheReadersOfTheNewNameAndTheNodesThatAreDown() {
    // given
    TopicName name = new TopicName("tmp-salaries");
    TrashWarnings warnings =
        new TrashWarnings(
            new RestoreRequest(new TopicName("salaries"), name),
            new TopicImage(new TopicId(1, 1), name, List.of(), TopicSettings.of(Map.of()), false));

    // when
    warnings.ofRecords(List.of(), List.of(new NodeId(3)));
    warnings.ofReaders(
        List.of(
            acl("ann", Operation.READ, PatternType.LITERAL, "salaries"),
            acl("bob", Operation.ALL, PatternType.PREFIXED, "tmp-"),
            acl("cem", Operation.READ, PatternType.LITERAL, "*"),
            acl("dan", Operation.WRITE, PatternType.LITERAL, "tmp-salaries")));

    // then
    assertThat(warnings.sentences())
        .containsExactly(
            "nodes that are down, and may have more records: 3",
            "ACLs allow reading 'tmp-salaries' to: User:bob, User:cem");
  }
}
