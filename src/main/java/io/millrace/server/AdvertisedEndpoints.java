package io.millrace.server;

import io.millrace.cluster.ClusterConfig;
import io.millrace.cluster.HostPort;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.kafka.listener.KafkaEndpoint;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The endpoints that this node advertises to the other nodes of a cluster and to their clients. */
final class AdvertisedEndpoints {
  private static final Set<String> EVERY_ADDRESS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");
  private static final int NO_LISTENER = -1;
  private static final int ANY_PORT = 0;

  private AdvertisedEndpoints() {}

  /**
   * The endpoints of the bus and of each enabled listener.
   *
   * @throws StreamException INVALID_CONFIG if an advertised port is not fixed
   */
  static List<BrokerEndpoint> of(SettingValues settings, ClusterConfig config) {
    List<String> problems = problems(settings);
    if (!problems.isEmpty()) {
      throw new StreamException(ErrorCode.INVALID_CONFIG, String.join("\n", problems));
    }
    List<BrokerEndpoint> endpoints = new ArrayList<>();
    HostPort bus = config.bus();
    endpoints.add(new BrokerEndpoint(BrokerListener.BUS, bus.host(), bus.port()));
    KafkaEndpoint.advertised(settings)
        .ifPresentOrElse(
            endpoints::add,
            () -> add(endpoints, BrokerListener.KAFKA, Listener.KAFKA, settings, bus));
    add(endpoints, BrokerListener.TCP, Listener.TCP, settings, bus);
    add(endpoints, BrokerListener.HTTP, Listener.HTTP, settings, bus);
    return endpoints;
  }

  /**
   * The Kafka and HTTP listeners of a node without a cluster, whose hosts may stand for every
   * address. A port is -1 if its listener is off or not open yet.
   */
  static List<BrokerEndpoint> ofSingleNode(SettingValues settings, int kafkaPort, int httpPort) {
    List<BrokerEndpoint> endpoints = new ArrayList<>();
    if (kafkaPort != NO_LISTENER) {
      String host = settings.get(Listener.KAFKA.host());
      endpoints.add(
          KafkaEndpoint.advertised(settings)
              .orElseGet(() -> new BrokerEndpoint(BrokerListener.KAFKA, host, kafkaPort)));
    }
    if (httpPort != NO_LISTENER) {
      endpoints.add(
          new BrokerEndpoint(BrokerListener.HTTP, settings.get(Listener.HTTP.host()), httpPort));
    }
    return endpoints;
  }

  /** A sentence for each listener whose port cannot be advertised. */
  static List<String> problems(SettingValues settings) {
    return Stream.of(Listener.KAFKA, Listener.TCP, Listener.HTTP)
        .filter(listener -> settings.get(listener.port()) == ANY_PORT)
        .filter(
            listener -> listener != Listener.KAFKA || KafkaEndpoint.advertised(settings).isEmpty())
        .map(
            listener ->
                listener.port()
                    + " is 0, any free port; the other nodes of a cluster are told the port before it is"
                    + " open, so name one, or -1 to leave this listener out")
        .toList();
  }

  private static void add(
      List<BrokerEndpoint> endpoints,
      BrokerListener name,
      Listener listener,
      SettingValues settings,
      HostPort bus) {
    int port = settings.get(listener.port());
    if (port == NO_LISTENER) {
      return;
    }
    String host = settings.get(listener.host());
    endpoints.add(new BrokerEndpoint(name, EVERY_ADDRESS.contains(host) ? bus.host() : host, port));
  }
}
