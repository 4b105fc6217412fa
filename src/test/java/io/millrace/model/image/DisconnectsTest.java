package io.millrace.model.image;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.image.Disconnects.Disconnect;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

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
    assertThat(full.all()).hasSize(Disconnects.MAX_SUBJECTS).startsWith(ANN, flood.get(1));
  }
}
