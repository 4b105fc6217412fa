package io.millrace.cli.restore;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.Escapes;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Table;
import io.millrace.client.TrashAdmin;
import io.millrace.model.TopicName;
import io.millrace.model.TrashListing;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code trash} command: lists and purges the removed records that the nodes still keep. */
@Command(
    name = "trash",
    description = "List or purge deleted records in the trash.",
    synopsisSubcommandLabel = "COMMAND")
public final class TrashCommand extends CommandGroup {
  public TrashCommand() {
    super("list or purge");
  }

  @Command(
      name = "list",
      description = {
        "List the deleted records that are still in the nodes' trash.",
        "To print an entry's records, run 'millrace log export FOLDER' on its node."
      })
  void list(
      @Mixin ClientOptions client,
      @Mixin OutputOption output,
      @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "List only this topic.")
          @Nullable String topic)
      throws InterruptedException {
    TrashListing listing =
        ask(client, trash -> topic == null ? trash.list() : trash.list(new TopicName(topic)));
    show(listing, output, table(listing));
    listing
        .missingNodes()
        .forEach(node -> warn("node %s did not answer: its trash is not listed".formatted(node)));
  }

  @Command(
      name = "purge",
      description = {
        "Permanently delete records from the trash of all nodes.",
        "Exits with code 1 if a node did not confirm the purge, or has records of the topic in"
            + " stray/ or repair/."
      })
  int purge(
      @Mixin ClientOptions client,
      @Mixin OutputOption output,
      @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "The topic's name.")
          @Nullable String topic,
      @Option(names = "--all", description = "Purge the records of all topics.") boolean all)
      throws InterruptedException {
    if (all != (topic == null)) {
      throw usageError("trash purge needs either a topic or --all");
    }
    TrashListing purged =
        ask(client, trash -> topic == null ? trash.purgeAll() : trash.purge(new TopicName(topic)));
    int count = purged.entries().size() + purged.omitted();
    show(purged, output, List.of("entries purged from the trash: " + count));
    for (int node : purged.missingNodes()) {
      warn(
          "node %s did not confirm the purge and may still have records: repeat it when the node runs"
              .formatted(node));
    }
    return purged.missingNodes().isEmpty() && purged.setAside().isEmpty()
        ? ExitCode.OK
        : ExitCode.FAILED;
  }

  private static TrashListing ask(
      ClientOptions client, Function<TrashAdmin, Future<TrashListing>> request)
      throws InterruptedException {
    return AdminSession.ask(client, admin -> request.apply(admin.trash()));
  }

  private static List<String> table(TrashListing listing) {
    Table table =
        new Table(
            "TOPIC",
            "PARTITION",
            "NODE",
            "START",
            "END",
            "BYTES",
            "REASON",
            "REMOVED",
            "EXPIRES",
            "FOLDER");
    for (TrashListing.Entry entry : listing.entries()) {
      table.row(
          entry.topic(),
          entry.partition(),
          entry.node(),
          entry.fromOffset(),
          entry.endOffset(),
          entry.sizeBytes(),
          entry.reason(),
          Instant.ofEpochSecond(entry.removedMs() / 1_000),
          Instant.ofEpochSecond(entry.expiresMs() / 1_000),
          entry.path());
    }
    List<String> lines =
        new ArrayList<>(listing.entries().isEmpty() ? List.of("no entries") : table.lines());
    if (listing.omitted() > 0) {
      lines.add("smaller entries that are not listed: " + listing.omitted());
    }
    return lines;
  }

  private void show(TrashListing listing, OutputOption output, List<String> text) {
    List<String> lines =
        output.isJson() ? List.of(new JsonObject(listing.toJson()).encode()) : text;
    lines.forEach(this::print);
    for (TrashListing.SetAside folder : listing.setAside()) {
      warn(
          "node %s has records of %s outside the trash, which no purge deletes: %s"
              .formatted(folder.node(), folder.topic(), folder.path()));
    }
  }

  private void warn(String text) {
    err().println(Escapes.show(text));
  }
}
