package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.admin.TicketAdmin;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Scope;
import io.millrace.protocol.stream.message.TicketPermission;
import java.util.List;
import org.junit.jupiter.api.Test;

class TopicPermissionsTest {
  @Test
  void shouldAskForAllKeysInTheBrokersWords() {
    // given
    TicketPermission entry =
        TopicPermissions.of("orders", Operation.READ)
            .keyPrefixes(List.of("ann/"))
            .writeAllKeys()
            .entry();

    // when
    Scope scope =
        TicketAdmin.scope(
            List.of(entry.getTopic()),
            entry.getOperations(),
            entry.getKeyPrefixes(),
            null,
            null,
            entry.getWriteKeyPrefixes());

    // then
    assertThat(scope.operations()).containsExactlyInAnyOrder(Operation.READ, Operation.WRITE);
    assertThat(scope.keyPrefixes()).containsExactly("ann/");
    assertThat(scope.limits(Operation.WRITE)).isFalse();
  }
}
