package io.millrace.endpoint.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientSurplusTest {
  @ParameterizedTest
  @CsvSource({"0, 1", "2, 3", "8, 9", "26, 15"})
  void shouldFillAnEmptyNodeInStepsThatGrow(int onNewNode, int asked) {
    // when
    ClientSurplus surplus =
        ClientSurplus.of(1, Map.of(1, 300, 2, 300, 3, onNewNode), Set.of(1, 2, 3));

    // then
    assertThat(surplus).isEqualTo(new ClientSurplus(asked, List.of(3)));
  }

  @ParameterizedTest
  @CsvSource({
    "60 0 0 0, 4",
    "200 200 200 0, 4",
    "9000 9000 0, 3",
    "3 3 3 3 3 3 3 3 3 0, 10",
    "20 20 20, 2",
    "1 0 0, 3"
  })
  void shouldComeToRestNearTheShares(String start, int staying) {
    // given
    Map<Integer, Integer> counts = new HashMap<>();
    Stream.of(start.split(" ")).forEach(count -> counts.put(counts.size(), Integer.valueOf(count)));
    Set<Integer> open = IntStream.range(0, staying).boxed().collect(Collectors.toSet());
    double share = counts.values().stream().mapToDouble(count -> count).sum() / staying;
    Random random = new Random(1);

    // when
    for (int round = 0; round < 40; round++) {
      Map<Integer, Integer> reported = Map.copyOf(counts);
      for (int node = 0; node < reported.size(); node++) {
        ClientSurplus surplus = ClientSurplus.of(node, reported, open);
        counts.merge(node, -surplus.clients(), Integer::sum);
        for (int i = 0; i < surplus.clients(); i++) {
          counts.merge(
              surplus.targets().get(random.nextInt(surplus.targets().size())), 1, Integer::sum);
        }
      }
    }

    // then
    counts.forEach(
        (node, count) -> {
          assertThat(ClientSurplus.of(node, counts, open).clients()).isZero();
          assertThat(
                  open.contains(node)
                      ? Math.abs(count - share) <= Math.max(2, share / 4)
                      : count == 0)
              .as("%s", counts)
              .isTrue();
        });
  }
}
