package io.millrace.model.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.image.Disconnects.Disconnect;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DisconnectsTest {
  private static final Disconnect ANN = new Disconnect("shop", "ann", 100);
  private final Disconnects withAnn = Disconnects.NONE.with(List.of(ANN));

  @Test
  void shouldEndOnlyEarlierTicketsOfItsIssuerAndSubject() {
    // when
    Disconnects all = withAnn.with(List.of(new Disconnect(Disconnects.ANY_ISSUER, "eve", 100)));

    // then
    assertThat(all.ends("shop", "ann", 100)).isTrue();
    assertThat(all.ends("blog", "eve", 100)).isTrue();
    assertThat(all.ends("shop", "ann", 101)).isFalse();
    assertThat(all.ends("blog", "ann", 100)).isFalse();
    assertThat(all.ends("shop", "bob", 100)).isFalse();
  }

  @Test
  void shouldKeepTheLaterOfTwoDisconnectsInAnyOrder() {
    // given
    Disconnect later = new Disconnect("shop", "ann", 200);

    // when // then
    assertThat(withAnn.with(List.of(later)).with(List.of(ANN)).all()).containsExactly(later);
  }

  @Test
  void shouldKeepADisconnectUntilItsTicketsHaveExpired() {
    // given
    Disconnect afterAnHour = new Disconnect("shop", "bob", ANN.timeMs() + 3_600_000);
    Disconnect later = new Disconnect("shop", "eve", ANN.timeMs() + Disconnects.KEEP_MS + 1);

    // when
    Disconnects both = withAnn.with(List.of(afterAnHour));

    // then
    assertThat(both.all()).containsExactly(ANN, afterAnHour);
    assertThat(both.with(List.of(later)).all()).containsExactly(afterAnHour, later);
  }

  @Test
  void shouldLetNoIssuerPushOutTheDisconnectsOfAnother() {
    // given
    List<Disconnect> flood =
        IntStream.range(0, Disconnects.MAX_SUBJECTS)
            .mapToObj(i -> new Disconnect("blog", "user" + i, 200 + i))
            .toList();

    // when
    Disconnects full = withAnn.with(flood);

    // then
    assertThat(full.all()).hasSize(Disconnects.MAX_SUBJECTS).startsWith(ANN);
    assertThat(full.ends("shop", "bob", 0)).isFalse();
  }

  @Test
  void shouldEndTheOldestTicketsOfAnIssuerInsteadOfLiftingItsBan() {
    // when
    Disconnects full = withAnn.with(logouts(i -> "shop", Disconnects.MAX_SUBJECTS));

    // then
    assertThat(full.ends("shop", "ann", ANN.timeMs())).isTrue();
    assertThat(full.ends("shop", "ann", 201)).as("a later ticket").isFalse();
    assertThat(full.ends("shop", "", 0)).as("a ticket without a subject").isFalse();
    assertThat(full.ends("blog", "ann", 0)).as("a ticket of another issuer").isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 20_000})
  void shouldLiftNoBanWhenFullAlsoAfterASnapshot(int issuers) {
    // given
    List<Disconnect> added =
        logouts(i -> i % issuers == 0 ? Disconnects.ANY_ISSUER : "app" + i % issuers, 10_005);

    // when
    List<Disconnect> snapshot = Disconnects.NONE.with(added).all();
    Disconnects restored = Disconnects.NONE.with(snapshot);

    // then
    assertThat(snapshot).hasSizeLessThanOrEqualTo(Disconnects.MAX_SUBJECTS);
    assertThat(restored.all()).isEqualTo(snapshot);
    assertThat(
            added.stream().filter(ban -> !restored.ends(ban.issuer(), ban.subject(), ban.timeMs())))
        .isEmpty();
    assertThat(restored.ends("app1", "bob", 300)).isFalse();
  }

  private static List<Disconnect> logouts(IntFunction<String> issuer, int count) {
    return IntStream.range(0, count)
        .mapToObj(i -> new Disconnect(issuer.apply(i), "user" + i, 200 + i))
        .toList();
  }

  @Test
  void shouldKeepTicketsEndedWhenTheyAreMerged() {
    for (int users : List.of(1, 20_000)) {
      // given
      List<Disconnect> ends = logouts(i -> Disconnects.issuerOfTicket("u" + i % users), 10_005);

      // when
      Disconnects full = Disconnects.NONE.with(ends);

      // then
      assertThat(ends)
          .allMatch(end -> full.endsTicket(end.issuer().substring(1), end.subject(), end.timeMs()));
      assertThat(full.endsTicket("u0", "newer", ends.get(100).timeMs())).isFalse();
    }
  }

  @Test
  void shouldSpareTicketsWithoutASubjectWhenSubjectsAreMerged() {
    for (String issuer : List.of("shop", Disconnects.ANY_ISSUER)) {
      Disconnects full = Disconnects.NONE.with(logouts(i -> issuer, 10_005));

      assertThat(full.ends("shop", "anybody", 0)).isTrue();
      assertThat(full.endsTicket("shop", "id", 0)).isFalse();
    }
  }
}
