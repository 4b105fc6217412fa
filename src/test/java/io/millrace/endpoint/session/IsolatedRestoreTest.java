package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.ClaimStore;
import io.millrace.protocol.stream.message.ForceRestore;
import io.millrace.protocol.stream.message.Goaway;
import io.millrace.protocol.stream.message.ProduceRecords;
import io.millrace.protocol.stream.message.RecordsRestored;
import io.millrace.protocol.stream.message.RestoreCluster;
import io.millrace.protocol.stream.message.RestoreRecords;
import io.millrace.protocol.stream.message.RestoreTopic;
import io.millrace.protocol.stream.message.Restored;
import io.millrace.protocol.stream.message.StoreClaimed;
import java.util.List;
import org.apache.avro.specific.SpecificRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The client of a restore, on a node that loses contact with its cluster. */
class IsolatedRestoreTest {
  private final SessionFixture fixture = SessionFixture.greeted(WireFormat.AVRO);

  @AfterEach
  void close() {
    fixture.close();
  }

  static List<Arguments> restores() {
    return List.of(
        arguments(new RestoreCluster(1L, false), Restored.class),
        arguments(new ForceRestore(1L), Restored.class),
        arguments(new ClaimStore(1L, false), StoreClaimed.class),
        arguments(new RestoreTopic(1L, "t", ""), Restored.class),
        arguments(new RestoreRecords(1L, "t", "", -1L, "auto"), RecordsRestored.class));
  }

  private void isolate() {
    fixture.hasLease = false;
    fixture.pass(0);
    fixture.pass(IsolationDetector.TIMEOUT_MS);
  }

  @ParameterizedTest
  @MethodSource("restores")
  void shouldGetTheResultBeforeItsConnectionCloses(SpecificRecord request, Class<?> result) {
    // given
    fixture.send(request);
    SessionFixture.Client other = fixture.another();

    // when
    isolate();

    // then
    assertThat(other.transport.closedWith).isEqualTo(CloseCode.GOING_AWAY);
    assertThat(fixture.transport.closedWith).isNull();
    fixture.restores.end.complete();
    assertThat(fixture.transport.take()).hasExactlyElementsOfTypes(Goaway.class, result);
    assertThat(fixture.transport.closedWith).isEqualTo(CloseCode.GOING_AWAY);
  }

  @Test
  void shouldBeSentAwayAtOnceAfterItsRestore() {
    // given
    fixture.send(new RestoreCluster(1L, false));
    fixture.restores.end.complete();
    fixture.broker.topic("t", 1);
    fixture.send(new ProduceRecords(2L, "t", List.of(SessionFixture.plain("k", "v")), -1, 0));

    // when
    isolate();

    // then
    assertThat(fixture.transport.closedWith).isEqualTo(CloseCode.GOING_AWAY);
  }
}
