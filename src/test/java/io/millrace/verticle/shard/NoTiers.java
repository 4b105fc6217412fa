package io.millrace.verticle.shard;

import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.tier.InMemoryStore;
import io.millrace.tier.TestTiers;
import java.util.Map;

/** The environment of a shard in a test that has no tiered topics. */
public final class NoTiers {
  private NoTiers() {}

  public static TierEnvironment environment() {
    return new TierEnvironment(
        BrokerSettings.of(Map.of()),
        TestTiers.node(new InMemoryStore(), TimeSource.SYSTEM, () -> 0),
        (partition, leaderEpoch, next) -> {
          throw new IllegalStateException("this test has no tiered topics");
        });
  }
}
