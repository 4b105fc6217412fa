package io.millrace.endpoint.session.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.session.FakeKeys;
import io.millrace.endpoint.session.SessionFixture;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.Principal;
import io.millrace.model.access.Scope;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.GetLatest;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lookups under a ticket, in indexes that could not read the first batch of their partitions. */
final class KeyLookupTest {
  @AutoClose private final SessionFixture fixture = SessionFixture.greeted(WireFormat.JSON);

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void shouldAnswerForAHiddenKeyAsForAnAbsentOne(int partitions) {
    // given
    TopicImage topic = fixture.broker.indexedTopic("t", partitions);
    for (String record : new String[] {"unread=0", "hidden=0", "own=1"}) {
      fixture.broker.appendKeyed(topic, 0, record);
    }
    ((FakeKeys) fixture.loop.clients().keys()).unreadEndOffset = 1;
    Scope ticket = new Scope(Set.of("t"), Set.of(Operation.READ), Set.of(), "value = 1");
    fixture.session.onLoggedIn(new Identity(new Principal("ann"), Identity.NEVER, ticket, null));

    // when
    String absent = lookUp("absent", null);
    String hidden = lookUp("hidden", null);

    // then
    assertThat(hidden).isEqualTo(absent).contains("KEY_INDEX_INCOMPLETE");
    assertThat(lookUp("own", 0)).contains("\"value\":\"1\"");
  }

  private String lookUp(String key, Integer partition) {
    fixture.send(new GetLatest(1L, "t", StandardCharsets.UTF_8.encode(key), partition, null, 0));
    fixture.tasks.runAll();
    return String.join("", fixture.transport.takeText());
  }
}
