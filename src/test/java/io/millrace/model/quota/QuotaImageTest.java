package io.millrace.model.quota;

import static io.millrace.model.quota.QuotaEntity.DEFAULT;
import static io.millrace.model.quota.QuotaKey.CONNECTION_CREATION_RATE;
import static io.millrace.model.quota.QuotaKey.CONSUMER_BYTE_RATE;
import static io.millrace.model.quota.QuotaKey.PRODUCER_BYTE_RATE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.StreamException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuotaImageTest {
  /**
   * The quotas that apply to ann's client app, the first before the others, and who shares them.
   */
  private static final Map<QuotaEntity, QuotaEntity> PRECEDENCE = new LinkedHashMap<>();

  static {
    QuotaEntity both = QuotaEntity.of("ann", "app");
    QuotaEntity user = QuotaEntity.ofUser("ann");
    QuotaEntity clientId = QuotaEntity.ofClientId("app");
    PRECEDENCE.put(both, both);
    PRECEDENCE.put(QuotaEntity.of("ann", DEFAULT), both);
    PRECEDENCE.put(user, user);
    PRECEDENCE.put(QuotaEntity.of(DEFAULT, "app"), both);
    PRECEDENCE.put(QuotaEntity.of(DEFAULT, DEFAULT), both);
    PRECEDENCE.put(QuotaEntity.ofUser(DEFAULT), user);
    PRECEDENCE.put(clientId, clientId);
    PRECEDENCE.put(QuotaEntity.ofClientId(DEFAULT), clientId);
  }

  private static Quota produce(QuotaEntity entity, double rate) {
    return new Quota(entity, PRODUCER_BYTE_RATE, rate);
  }

  @Test
  void shouldApplyTheMostSpecificQuota() {
    // given
    List<QuotaEntity> levels = List.copyOf(PRECEDENCE.keySet());
    QuotaImage image = QuotaImage.EMPTY;
    for (int level = 0; level < levels.size(); level++) {
      image = image.with(List.of(produce(levels.get(level), level + 1)));
    }

    for (int level = 0; level < levels.size(); level++) {
      // when
      Optional<RateLimit> limit = image.limit(PRODUCER_BYTE_RATE, "ann", "app");

      // then
      assertThat(limit)
          .contains(
              new RateLimit(PRODUCER_BYTE_RATE, PRECEDENCE.get(levels.get(level)), level + 1));
      assertThat(image.limit(CONSUMER_BYTE_RATE, "ann", "app")).isEmpty();
      image = image.with(List.of(produce(levels.get(level), 0)));
    }
    assertThat(image).isSameAs(QuotaImage.EMPTY);
  }

  /** Beside a model that compares all quotas with the client, whatever else there is. */
  @Test
  void shouldAgreeWithAModelOnAnyQuotas() {
    // given
    long seed = Long.getLong("millrace.seed", System.nanoTime());
    SplittableRandom random = new SplittableRandom(seed);
    List<String> names = List.of(DEFAULT, "a", "b");
    Map<QuotaEntity, Double> model = new HashMap<>();
    QuotaImage image = QuotaImage.EMPTY;
    for (int step = 0; step < 3_000; step++) {
      // when
      Optional<String> user = name(random, names);
      Optional<String> clientId = user.isEmpty() ? Optional.of("a") : name(random, names);
      QuotaEntity entity = new QuotaEntity(user, clientId, Optional.empty());
      double rate = random.nextInt(4);
      image = image.with(List.of(produce(entity, rate)));
      model.put(entity, rate);

      // then
      String ofUser = random.nextBoolean() ? "a" : "c";
      String ofClient = names.get(random.nextInt(3));
      assertThat(image.limit(PRODUCER_BYTE_RATE, ofUser, ofClient).map(RateLimit::rate))
          .as("seed %d, step %d: %s", seed, step, model)
          .isEqualTo(expected(model, ofUser, ofClient));
    }
  }

  private static Optional<String> name(SplittableRandom random, List<String> names) {
    return random.nextInt(3) == 0
        ? Optional.empty()
        : Optional.of(names.get(random.nextInt(names.size())));
  }

  /** A name counts 2 and the default 1; the user's part weighs more than that of the client id. */
  private static Optional<Double> expected(
      Map<QuotaEntity, Double> model, String user, String clientId) {
    List<Map.Entry<QuotaEntity, Double>> matching = new ArrayList<>(model.entrySet());
    matching.removeIf(
        quota ->
            quota.getValue() == 0
                || !matches(quota.getKey().user(), user)
                || !matches(quota.getKey().clientId(), clientId));
    return matching.stream()
        .max(
            Comparator.comparingInt(
                quota -> 3 * weight(quota.getKey().user()) + weight(quota.getKey().clientId())))
        .map(Map.Entry::getValue);
  }

  private static boolean matches(Optional<String> wanted, String name) {
    return wanted.isEmpty() || wanted.get().equals(DEFAULT) || wanted.get().equals(name);
  }

  private static int weight(Optional<String> name) {
    return name.map(text -> text.equals(DEFAULT) ? 1 : 2).orElse(0);
  }

  @Test
  void shouldLimitConnectionsByAddress() {
    // given
    QuotaImage image =
        QuotaImage.EMPTY.with(
            List.of(
                new Quota(QuotaEntity.ofAddress("::1"), CONNECTION_CREATION_RATE, 5),
                new Quota(QuotaEntity.ofAddress(DEFAULT), CONNECTION_CREATION_RATE, 9)));

    // then
    assertThat(image.limit("0:0:0:0:0:0:0:1").map(RateLimit::rate)).contains(5.0);
    assertThat(image.limit("10.0.0.1").map(RateLimit::sharedBy))
        .contains(QuotaEntity.ofAddress("10.0.0.1"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "1.2.3", "1.2.3.256", "1.2.3.4.5", "g::1", ":", "1:2"})
  void shouldTakeOnlyAddressesAndAskNoNameServer(String text) {
    assertThatThrownBy(() -> QuotaEntity.ofAddress(text))
        .isInstanceOf(StreamException.class)
        .hasMessageContaining("not a valid IP address");
  }
}
