package io.millrace.cli.kafka;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.system.UserText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code kafka-topics} command. It speaks Kafka's protocol, since scripts name only that port.
 */
@Command(
    name = "kafka-topics",
    description =
        "Create, list or describe topics over the Kafka protocol, with the options of"
            + " kafka-topics.sh.",
    sortOptions = false,
    addMethodSubcommands = false)
public final class KafkaTopicsCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = {"-b", "--bootstrap-server"},
      paramLabel = "HOST:PORT",
      required = true,
      description = "The brokers' Kafka listeners.")
  private String servers;

  @Option(
      names = "--command-config",
      paramLabel = "FILE",
      description = "A Kafka client properties file.")
  private @Nullable Path properties;

  @Option(names = "--create", description = "Create a topic.")
  private boolean creates;

  @Option(names = "--list", description = "List topics.")
  private boolean lists;

  @Option(names = "--describe", description = "Describe topics.")
  private boolean describes;

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description = "The topic name. With --list or --describe, a regular expression.")
  private String topic = "";

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description = "Number of partitions of the new topic.")
  private @Nullable Integer partitions;

  @Option(
      names = {"-r", "--replication-factor"},
      paramLabel = "N",
      description = "Replication factor of the new topic.")
  private @Nullable Short replicas;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "NAME=VALUE",
      description = "A setting of a new topic; may be repeated.")
  private Map<String, String> settings = new LinkedHashMap<>();

  @Option(names = "--if-not-exists", description = "Let --create succeed if the topic exists.")
  private boolean mayExist;

  @Option(names = "--if-exists", description = "Let --describe succeed if the topic is missing.")
  private boolean mayBeMissing;

  @Option(names = "--exclude-internal", description = "Exclude internal topics.")
  private boolean excludesInternal;

  @Override
  public Integer call() throws IOException, ExecutionException, InterruptedException {
    if (Collections.frequency(List.of(creates, lists, describes), true) != 1
        || (creates && topic.isEmpty())) {
      throw new ParameterException(
          spec.commandLine(), "give one of --list, --describe, and --create with --topic");
    }
    Properties client = properties == null ? new Properties() : UserText.properties(properties);
    client.setProperty("bootstrap.servers", servers);
    client.setProperty("enable.metrics.push", "false"); // The jar lacks the classes for that.
    try (Admin admin = Admin.create(client)) {
      if (creates) {
        create(admin);
      } else if (lists) {
        names(admin).forEach(this::print);
      } else {
        describe(admin);
      }
    }
    return 0;
  }

  private void create(Admin admin) throws ExecutionException, InterruptedException {
    NewTopic wanted =
        new NewTopic(topic, Optional.ofNullable(partitions), Optional.ofNullable(replicas));
    try {
      admin.createTopics(List.of(wanted.configs(settings))).all().get();
      print("Created topic " + topic + ".");
    } catch (ExecutionException e) {
      if (!mayExist || !(e.getCause() instanceof TopicExistsException)) {
        throw e;
      }
    }
  }

  private List<String> names(Admin admin) throws ExecutionException, InterruptedException {
    Pattern wanted = Pattern.compile(topic.isEmpty() ? ".*" : topic.replace(',', '|'));
    return admin
        .listTopics(new ListTopicsOptions().listInternal(!excludesInternal))
        .names()
        .get()
        .stream()
        .filter(wanted.asMatchPredicate())
        .sorted()
        .toList();
  }

  private void describe(Admin admin) throws ExecutionException, InterruptedException {
    List<String> names = names(admin);
    if (names.isEmpty() && !topic.isEmpty() && !mayBeMissing) {
      throw new StreamException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "topic '" + topic + "' does not exist");
    }
    for (TopicDescription each :
        new TreeMap<>(admin.describeTopics(names).allTopicNames().get()).values()) {
      String own =
          admin
              .describeConfigs(List.of(new ConfigResource(ConfigResource.Type.TOPIC, each.name())))
              .all()
              .get()
              .values()
              .stream()
              .flatMap(config -> config.entries().stream())
              .filter(entry -> !entry.isDefault())
              .map(entry -> entry.name() + "=" + entry.value())
              .sorted()
              .collect(Collectors.joining(","));
      print(
          "Topic: %s\tTopicId: %s\tPartitionCount: %s\tReplicationFactor: %s\tConfigs: %s"
              .formatted(
                  each.name(),
                  each.topicId(),
                  each.partitions().size(),
                  each.partitions().get(0).replicas().size(),
                  own));
      for (TopicPartitionInfo partition : each.partitions()) {
        print(
            "\tTopic: %s\tPartition: %s\tLeader: %s\tReplicas: %s\tIsr: %s"
                .formatted(
                    each.name(),
                    partition.partition(),
                    partition.leader() == null ? "none" : partition.leader().idString(),
                    ids(partition.replicas()),
                    ids(partition.isr())));
      }
    }
  }

  private static String ids(List<Node> nodes) {
    return nodes.stream().map(Node::idString).collect(Collectors.joining(","));
  }

  private void print(String line) {
    spec.commandLine().getOut().println(line);
  }
}
