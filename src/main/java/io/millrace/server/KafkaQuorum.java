package io.millrace.server;

import io.millrace.cluster.ClusterConfig;
import io.millrace.model.config.ClusterSettings;
import io.millrace.server.GivenSettings.Given;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The signs of further brokers in a container's settings for Kafka. Several brokers must not start
 * as a cluster each, so a quorum becomes seeds, or the start is refused.
 */
final class KafkaQuorum {
  private static final Pattern VOTER = Pattern.compile("(\\d+)@(.+):\\d+");
  private static final String SETTINGS =
      "give each broker MILLRACE_CLUSTER_SEEDS=HOST1:7800,HOST2:7800,HOST3:7800,"
          + " MILLRACE_CLUSTER_HOST=ITS_HOST and MILLRACE_CLUSTER_PRIVATE_NETWORK=true";

  private final Map<String, Given> kafka;
  private final GivenSettings own;
  private final KafkaListenerVariables listeners;

  /**
   * @param kafka Kafka's settings, from which {@link #apply} takes those of the quorum
   */
  KafkaQuorum(Map<String, Given> kafka, GivenSettings own, KafkaListenerVariables listeners) {
    this.kafka = kafka;
    this.own = own;
    this.listeners = listeners;
  }

  void apply() {
    Given roles = kafka.remove("process.roles");
    Given voters = kafka.get("controller.quorum.voters");
    if (roles != null) {
      own.ignore(roles);
    }
    if (roles != null && !roles.text().contains("broker")) {
      own.refuse(roles, "there are no separate controllers; remove this service, and " + SETTINGS);
    } else if (ClusterConfig.isWanted(own.values())) {
      return;
    } else if (roles != null && !roles.text().contains("controller")) {
      refuse(roles, "this broker has its controllers elsewhere");
    } else if (voters != null) {
      translate(voters);
    } else {
      Stream.of("zookeeper.connect", "controller.quorum.bootstrap.servers")
          .flatMap(name -> Stream.ofNullable(kafka.get(name)))
          .findFirst()
          .ifPresent(this::checkAlone);
    }
  }

  private void translate(Given voters) {
    Map<String, String> hosts = new LinkedHashMap<>();
    for (String voter : KafkaListenerVariables.split(voters)) {
      Matcher parts = VOTER.matcher(voter);
      if (!parts.matches() || hosts.put(parts.group(1), parts.group(2)) != null) {
        own.refuse(voters, "it has '" + voter + "', expected ID@HOST:PORT with an id of its own");
        return;
      }
    }
    String host = hosts.get(nodeId());
    if (hosts.size() == 1 && (host != null || nodeId().isEmpty())) {
      replicated().ifPresent(factor -> refuse(factor, "this asks for several brokers"));
    } else if (host == null) {
      refuse(voters, "this node's id is not among the voters");
    } else if (Set.copyOf(hosts.values()).size() < hosts.size()) {
      refuse(voters, "voters share a host, so each needs ports of its own");
    } else if (listeners.isAnyProtected()) {
      refuse(
          voters,
          "the TLS and authentication of listeners do not apply between nodes: cluster.tls.*"
              + " does");
    } else {
      kafka.remove("controller.quorum.voters");
      int port = own.values().get(ClusterSettings.CLUSTER_PORT);
      String seeds =
          hosts.values().stream().map(seed -> seed + ":" + port).collect(Collectors.joining(","));
      own.give(ClusterSettings.CLUSTER_SEEDS.name(), new Given(seeds, voters.origin()));
      own.imply(ClusterSettings.CLUSTER_HOST.name(), host, voters);
      // Kafka's controllers stood open in the same network.
      own.imply(ClusterSettings.CLUSTER_PRIVATE_NETWORK.name(), "true", voters);
    }
  }

  /**
   * ZooKeeper's address, or a controller's, does not tell how many brokers meet there. Only one of
   * them can have the id 1, so only that one starts.
   */
  private void checkAlone(Given meeting) {
    Optional<Given> factor = replicated();
    if (factor.isPresent()) {
      refuse(factor.get(), "this asks for several brokers");
    } else if (!kafka.containsKey("zookeeper.connect") && meeting.text().contains(",")) {
      refuse(meeting, "this names several controllers");
    } else if (!nodeId().equals("1")) {
      refuse(meeting, "a broker without the id 1 may be one of several");
    } else {
      own.warn(
          "this broker runs alone, and meets no others through %s; if there are more, %s"
              .formatted(meeting.origin(), SETTINGS));
    }
  }

  private Optional<Given> replicated() {
    return Stream.of("default", "offsets.topic", "transaction.state.log")
        .flatMap(topics -> Stream.ofNullable(kafka.get(topics + ".replication.factor")))
        .filter(factor -> factor.text().matches("[2-9]|[1-9]\\d+"))
        .findFirst();
  }

  private String nodeId() {
    return Stream.of("node.id", "broker.id")
        .flatMap(name -> Stream.ofNullable(kafka.get(name)))
        .findFirst()
        .or(() -> own.find("node.id"))
        .map(Given::text)
        .orElse("");
  }

  private void refuse(Given given, String reason) {
    own.refuse(given, reason + "; for a cluster, " + SETTINGS + "; for one broker, take this out");
  }
}
