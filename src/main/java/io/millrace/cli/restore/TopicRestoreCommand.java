package io.millrace.cli.restore;

import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.common.Table;
import io.millrace.cli.common.TimeParser;
import io.millrace.model.RestoreRequest;
import io.millrace.model.RestoreSource;
import io.millrace.model.TopicName;
import io.millrace.model.TopicRestoreReport;
import java.time.Instant;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The command {@code topic restore}. */
@Command(
    name = "restore",
    description = {
      "Restore a deleted topic, or restore deleted records into a new topic.",
      "Records come from the nodes' trash or the object store, and keep their offsets.",
      "If the command is interrupted, run it again."
    },
    sortOptions = false)
public final class TopicRestoreCommand extends Subcommand implements Callable<Integer> {
  @Parameters(paramLabel = "TOPIC", description = "The name of the existing or deleted topic.")
  private String topic;

  @Option(
      names = "--as",
      paramLabel = "NAME",
      description = "The name of the restored topic. Required if TOPIC exists.")
  private @Nullable String name;

  @Option(
      names = "--before",
      paramLabel = "TIME",
      converter = TimeParser.class,
      description = "A point in time before the deletion, such as 2026-01-31T12:00:00Z.")
  private @Nullable Instant before;

  @Option(
      names = "--from",
      paramLabel = "SOURCE",
      description =
          "The source: trash, store, or auto (default), which prefers the object store if it has"
              + " the topic.")
  private RestoreSource source = RestoreSource.AUTO;

  @Mixin private ClientOptions client;

  @Override
  public Integer call() throws InterruptedException {
    RestoreRequest request =
        new RestoreRequest(
            new TopicName(topic),
            new TopicName(name == null ? topic : name),
            before == null ? OptionalLong.empty() : OptionalLong.of(TimeParser.timestampMs(before)),
            source);
    TopicRestoreReport report =
        RestoreCommand.await(client, cluster -> cluster.restoreTopic(request));
    if (report.source() == RestoreSource.STORE) {
      print(
          RestoreCommand.fromBackup(report.backupMs())
              + "topic %s, groups: %s".formatted(request.name(), report.groups()));
    } else {
      print("restored from the trash: topic " + request.name());
      Table table = new Table("PARTITION", "NODE", "START", "END");
      for (TopicRestoreReport.Partition each : report.partitions()) {
        table.row(each.partition(), each.nodeId(), each.startOffset(), each.endOffset());
      }
      table.lines().forEach(this::print);
    }
    report.warnings().forEach(warning -> print("warning: " + Escapes.show(warning)));
    return ExitCode.OK;
  }
}
