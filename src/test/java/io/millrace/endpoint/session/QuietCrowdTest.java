package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.Identity;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.Principal;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.protocol.stream.WireFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A crowd of quiet readers by URL, which the sweep passes over between their pings. */
final class QuietCrowdTest {
  private final SessionFixture fixture = new SessionFixture(WireFormat.AVRO);
  private List<SessionFixture.Client> pages;

  @BeforeEach
  void connect() {
    fixture.broker.topic("t", 1);
    var options = new UrlOptions(8_192, UrlOptions.Tokens.PERIODIC);
    pages =
        IntStream.range(0, 1_500).mapToObj(n -> fixture.byUrl("latest", null, options)).toList();
  }

  @AfterEach
  void close() {
    pages.forEach(page -> page.transport.take());
    pages.forEach(page -> page.session.onClosed());
    fixture.close();
  }

  private void tickFor(long ms) {
    for (long passedMs = 0; passedMs < ms; passedMs += SessionLoop.TICK_MS) {
      fixture.wallClockMs += SessionLoop.TICK_MS;
      fixture.pass(SessionLoop.TICK_MS);
    }
  }

  @Test
  void shouldKeepPingingEachReader() {
    // when
    tickFor(60_000);

    // then
    assertThat(pages).allSatisfy(page -> assertThat(page.transport.pings).isBetween(5, 8));
  }

  @Test
  void shouldDisconnectEachReaderWithinASecondOfItsExpiry() {
    // given
    long expiresAtMs = fixture.wallClockMs + 30_000;
    Identity expiring = new Identity(Principal.ANONYMOUS, expiresAtMs, null, null);
    pages.forEach(page -> page.session.onLoggedIn(expiring));
    tickFor(29_900);
    assertThat(pages).allMatch(page -> page.transport.closedWith == null);

    // when
    tickFor(1_100);

    // then
    assertThat(pages).allMatch(page -> page.transport.closedWith == CloseCode.CREDENTIAL_EXPIRED);
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, 20_000})
  void shouldDisconnectEachReaderWithinASecondOfTheEndOfItsTicketsKey(int leftMs) {
    // given
    ClusterKey old = new ClusterKey(OpaqueBytes.of(new byte[] {1}), 0);
    fixture.broker.changeAccess(access -> access.withKey(KeyPurpose.TICKETS, old));
    Identity holder = new Identity(Principal.ANONYMOUS, Identity.NEVER, null, null, old, Set.of());
    pages.forEach(page -> page.session.onLoggedIn(holder));
    tickFor(30_000);
    ClusterKey next = new ClusterKey(OpaqueBytes.of(new byte[] {2}), fixture.wallClockMs + leftMs);
    fixture.broker.changeAccess(access -> access.withKey(KeyPurpose.TICKETS, next));
    tickFor(leftMs - 100);
    assertThat(pages).allMatch(page -> page.transport.closedWith == null);

    // when
    tickFor(1_100);

    // then
    assertThat(pages.stream().filter(page -> page.transport.closedWith == null).count()).isZero();
  }

  @Test
  void shouldSendEachReaderAwayOnceTheNodeIsIsolated() {
    // given
    tickFor(30_000);

    // when
    fixture.hasLease = false;
    tickFor(IsolationDetector.TIMEOUT_MS + 2 * SessionLoop.TICK_MS);

    // then
    assertThat(pages).allMatch(page -> page.transport.closedWith == CloseCode.GOING_AWAY);
  }
}
