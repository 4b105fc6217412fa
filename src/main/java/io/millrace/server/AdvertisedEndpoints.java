package io.millrace.server;

import io.millrace.cluster.ClusterConfig;
import io.millrace.cluster.HostPort;
import io.millrace.endpoint.Listener;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.config.KafkaListener;
import io.millrace.model.config.KafkaListeners;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerListener;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/** The endpoints that this node advertises to the other nodes of a cluster and to their clients. */
final class AdvertisedEndpoints {
  static final Set<String> EVERY_ADDRESS = Set.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");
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
    // The bus may be at an address instead, which the certificate for clients lacks.
    HostPort named = new HostPort(settings.get(ClusterSettings.CLUSTER_HOST), bus.port());
    for (KafkaListener listener : KafkaListeners.of(settings)) {
      KafkaListener.Address bound = listener.address();
      if (bound.port() != NO_LISTENER || listener.advertised().isPresent()) {
        endpoints.add(kafka(listener, reachable(bound.host(), named), bound.port()));
      }
    }
    add(endpoints, BrokerListener.TCP, Listener.TCP, settings, named);
    add(endpoints, BrokerListener.HTTP, Listener.HTTP, settings, named);
    return endpoints;
  }

  /**
   * The Kafka and HTTP listeners of a node without a cluster, whose hosts may stand for every
   * address. A port is -1 if its listener is off or not open yet.
   *
   * @param kafkaPorts the bound port by the index of the listener
   */
  static List<BrokerEndpoint> ofSingleNode(
      SettingValues settings, IntUnaryOperator kafkaPorts, int httpPort) {
    List<BrokerEndpoint> endpoints = new ArrayList<>();
    List<KafkaListener> listeners = KafkaListeners.of(settings);
    for (int i = 0; i < listeners.size(); i++) {
      int port = kafkaPorts.applyAsInt(i);
      if (port != NO_LISTENER) {
        endpoints.add(kafka(listeners.get(i), listeners.get(i).address().host(), port));
      }
    }
    if (httpPort != NO_LISTENER) {
      endpoints.add(
          new BrokerEndpoint(BrokerListener.HTTP, settings.get(Listener.HTTP.host()), httpPort));
    }
    return endpoints;
  }

  /** A sentence for each listener whose port cannot be advertised. */
  static List<String> problems(SettingValues settings) {
    List<KafkaListener> listeners;
    try {
      listeners = KafkaListeners.of(settings);
    } catch (StreamException e) {
      return List.of(); // SettingsCheck names the malformed setting.
    }
    return Stream.concat(
            listeners.stream()
                .filter(each -> each.address().port() == ANY_PORT && each.advertised().isEmpty())
                .map(
                    each ->
                        each.isNamed()
                            ? "the port of " + each.name() + " in listeners"
                            : Listener.KAFKA.port().name()),
            Stream.of(Listener.TCP.port(), Listener.HTTP.port())
                .filter(port -> settings.get(port) == ANY_PORT)
                .map(Setting::name))
        .map(
            port ->
                port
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
    endpoints.add(new BrokerEndpoint(name, reachable(host, bus), port));
  }

  private static String reachable(String host, HostPort bus) {
    return EVERY_ADDRESS.contains(host) ? bus.host() : host;
  }

  private static BrokerEndpoint kafka(KafkaListener listener, String host, int port) {
    KafkaListener.Address told = listener.advertisedOr(host, port);
    return new BrokerEndpoint(BrokerListener.KAFKA, told.host(), told.port(), listener.name());
  }
}
