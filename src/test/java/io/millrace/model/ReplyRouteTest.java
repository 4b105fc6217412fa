package io.millrace.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ReplyRouteTest {
  private static final NodeId LEADER = new NodeId(Integer.MAX_VALUE);
  private static final List<ReplyRoute> ROUTES =
      List.of(ReplyRoute.CONTROL, ReplyRoute.catchUp(LEADER), ReplyRoute.inSync(LEADER, 31));

  @Test
  void shouldReadItsOwnAddressesAndNoRouteInThoseOfEarlierReleases() {
    for (ReplyRoute route : ROUTES) {
      assertThat(ReplyRoute.of("node.2.loop.7" + route.addressSuffix())).contains(route);
    }
    assertThat(ReplyRoute.of("node.2.loop.7.mail")).isEmpty();
  }

  @Test
  void shouldNameFewConnectionsWhateverTheAddress() {
    Random random = new Random(1);
    for (int i = 0; i < 20_000; i++) {
      // given
      StringBuilder address = new StringBuilder(ROUTES.get(i % 3).addressSuffix());
      int at = random.nextInt(address.length());
      address.replace(at, at + random.nextInt(3), Character.toString(random.nextInt(128)));

      // then
      ReplyRoute.of(address.toString())
          .ifPresent(
              route -> assertThat(route.connection()).matches("control|catch-up|in-sync-[0-9]"));
    }
  }
}
