package io.millrace.client;

import io.millrace.model.config.SettingValues;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** The configured addresses, at first in random order. The one that was used last comes last. */
final class BootstrapAddresses {
  private final List<BrokerAddress> all;
  private final String port;
  private final List<BrokerAddress> order = new ArrayList<>();

  BootstrapAddresses(SettingValues settings, RandomGenerator random) {
    this.all = BrokerAddress.listOf(settings);
    this.port = settings.get(ClientSettings.VIA) == ClientSettings.Via.TCP ? "TCP" : "HTTP";
    all.forEach(each -> order.add(order.isEmpty() ? 0 : random.nextInt(order.size() + 1), each));
  }

  BrokerAddress next() {
    BrokerAddress first = order.get(0);
    putLast(first);
    return first;
  }

  List<BrokerAddress> round() {
    return List.copyOf(order);
  }

  void putLast(BrokerAddress address) {
    if (order.remove(address)) {
      order.add(address);
    }
  }

  /** The sentence that blames these addresses; empty if the reason has a remedy of its own. */
  String adviceAfter(String reason) {
    return reason.contains("; ")
        ? ""
        : " bootstrap.servers must name a broker's " + port + " port.";
  }

  int size() {
    return all.size();
  }

  @Override
  public String toString() {
    return all.toString();
  }
}
