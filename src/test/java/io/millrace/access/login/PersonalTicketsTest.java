package io.millrace.access.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.TimeSource;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.Scope;
import io.millrace.model.access.TicketHolder;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.image.Disconnects;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PersonalTicketsTest {
  private static final TicketHolder ANN = new TicketHolder("ann", 1_000, 0);
  private final Tickets tickets =
      new Tickets(new TestUsers(), () -> Disconnects.NONE, false, TimeSource.SYSTEM);

  private static Scope scope(Operation operation, Set<String> rooms) {
    return new Scope(Set.of("t"), Set.of(operation), rooms, "", "", rooms);
  }

  private String issue(Scope scope) {
    return tickets.issue(Identity.of(new Principal("chat")), scope, ANN, 600_000, "").orElseThrow();
  }

  @Test
  void shouldFitAThousandRoomsIntoTheHandshake() {
    // given
    Set<String> rooms =
        IntStream.range(0, 1_000).mapToObj(i -> new UUID(i, i) + "/").collect(Collectors.toSet());
    Scope scope =
        Scope.of(
            Map.of("messages", scope(Operation.ALL, rooms), "rooms", scope(Operation.READ, rooms)));
    byte[] message = ("n,,\1auth=Bearer " + issue(scope) + "\1\1").getBytes(StandardCharsets.UTF_8);

    // when
    Identity identity =
        ((LoginReply.LoggedIn) new TokenExchange(tickets::check, TokenNames.NONE).evaluate(message))
            .identity();

    // then
    assertThat(message.length).isLessThan(ListenerSettings.HANDSHAKE_MAX_BYTES.defaultValue());
    assertThat(identity.scope()).isEqualTo(scope);
    assertThat(identity.holder()).isEqualTo(ANN);
  }

  @Test
  void shouldApplyTheMostSpecificPermissionsAndNoneBeyondRecords() {
    // given
    Scope all = scope(Operation.ALL, Set.of());
    Scope scope = Scope.of(Map.of("*", all, "chat*", scope(Operation.READ, Set.of()), "chat", all));

    // when
    Identity page = ((LoginReply.LoggedIn) tickets.check(issue(scope))).identity();

    // then
    assertThat(List.of("other", "chat", "chat.rooms"))
        .filteredOn(topic -> page.mayDo(Operation.WRITE, ResourceType.TOPIC, topic))
        .containsExactly("other", "chat");
    assertThat(page.mayDo(Operation.ALTER_CONFIGS, ResourceType.TOPIC, "chat")).isFalse();
    assertThat(page.mayDo(Operation.READ, ResourceType.GROUP, "chat")).isFalse();
  }
}
