package io.millrace.client;

import io.millrace.model.config.SettingValues;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** The configured addresses in random order. Each has its turn before any has a second one. */
final class BootstrapAddresses {
  private final List<BrokerAddress> all;
  private final RandomGenerator random;
  private final List<BrokerAddress> untried = new ArrayList<>();

  BootstrapAddresses(SettingValues settings, RandomGenerator random) {
    this.all = BrokerAddress.listOf(settings);
    this.random = random;
  }

  BrokerAddress next() {
    if (untried.isEmpty()) {
      untried.addAll(all);
    }
    return untried.remove(untried.size() == 1 ? 0 : random.nextInt(untried.size()));
  }

  /** Begins a new round, in which this address has had its turn. */
  void onConnected(BrokerAddress address) {
    untried.clear();
    untried.addAll(all);
    untried.remove(address);
  }

  int size() {
    return all.size();
  }

  @Override
  public String toString() {
    return all.toString();
  }
}
