package io.millrace.cli.verify;

import io.millrace.model.TopicName;
import io.millrace.workload.WorkloadPlan;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of {@code verify run} that describe its workload. */
final class WorkloadOptions {
  private static final int ID_CHARS = 8;

  @Option(
      names = "--topic",
      paramLabel = "TOPIC",
      description = "The topic to create (default: a generated name).")
  private @Nullable String topic;

  @Option(
      names = "--topic-config",
      paramLabel = "NAME=VALUE",
      description = "A setting of the topic; may be repeated.")
  private Map<String, String> topicSettings = new LinkedHashMap<>();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "How long to produce (default: ${DEFAULT-VALUE}).",
      defaultValue = "30")
  private int seconds;

  @Option(
      names = "--drain-seconds",
      paramLabel = "N",
      description = "Timeout of each later step (default: ${DEFAULT-VALUE}).",
      defaultValue = "60")
  private int drainSeconds;

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description = "Number of partitions of the topic (default: ${DEFAULT-VALUE}).",
      defaultValue = "6")
  private int partitions;

  @Option(
      names = "--rate",
      paramLabel = "PER_SECOND",
      description = "Total values per second across all producers (default: ${DEFAULT-VALUE}).",
      defaultValue = "500")
  private int rate;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      description = "Value size in bytes (default: ${DEFAULT-VALUE}).",
      defaultValue = "100")
  private int valueSize;

  @Option(
      names = "--producers",
      paramLabel = "N",
      description = "Number of idempotent producers with acks=all (default: ${DEFAULT-VALUE}).",
      defaultValue = "3")
  private int producers;

  @Option(
      names = "--transactions",
      paramLabel = "ADDRESSES",
      defaultValue = "",
      description =
          "Add two transactional producers that connect to these Kafka listeners"
              + " (host:port,...). Each transaction writes to every partition, and every fifth is"
              + " aborted.")
  private String kafkaAddresses;

  @Option(
      names = "--readers",
      paramLabel = "N",
      description =
          "Number of standalone consumers, which each read all records (default:"
              + " ${DEFAULT-VALUE}).",
      defaultValue = "2")
  private int readers;

  @Option(
      names = "--members",
      paramLabel = "N",
      description = "Number of members of the consumer group (default: ${DEFAULT-VALUE}).",
      defaultValue = "2")
  private int members;

  @Option(
      names = "--member-life",
      paramLabel = "MS",
      description =
          "Interval at which one member leaves and another joins; 0 for never (default:"
              + " ${DEFAULT-VALUE}).",
      defaultValue = "0")
  private long memberLifeMs;

  TopicName topic() {
    return new TopicName(
        topic == null ? "verify-" + UUID.randomUUID().toString().substring(0, ID_CHARS) : topic);
  }

  WorkloadPlan plan(TopicName name, Map<String, String> clientSettings) {
    return new WorkloadPlan(
        name,
        partitions,
        topicSettings,
        seconds * 1_000L,
        drainSeconds * 1_000L,
        rate,
        valueSize,
        producers,
        kafkaAddresses,
        readers,
        members,
        memberLifeMs,
        clientSettings);
  }
}
