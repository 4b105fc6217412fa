package io.millrace.cli.records;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.cli.common.Terminal;
import io.millrace.client.ErasuresAdmin;
import io.millrace.model.ErasureReceipt;
import io.millrace.model.ErasureStatus;
import io.millrace.model.ErrorCode;
import io.millrace.model.PrefixPreview;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.system.UserText;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code erase} command: erases a key or one record, and tells which copies remain. */
@Command(
    name = "erase",
    description = "Erase a key, all keys with a prefix, or one record, permanently.",
    sortOptions = false,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace erase customers --key c-4711 --wait",
      "  millrace erase answers --prefix ann/ --dry-run",
      "  millrace erase messages --partition 2 --offset 918",
      "",
      "The topic needs erasure.enable=true. With --status, the exit code is 5 while the erasure is"
          + " not complete."
    })
public final class EraseCommand extends Subcommand implements Callable<Integer> {
  private static final long POLL_MS = 500;
  private static final long NOTE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Longer than the broker's own timeout, so that its answer says which partition failed. */
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(40);

  @Mixin private ClientOptions client;
  @Mixin private OutputOption output;

  @Parameters(paramLabel = "TOPIC", description = "The topic's name.")
  private String topic;

  @Option(names = "--key", paramLabel = "KEY", description = "Erase all records of this key.")
  private @Nullable String key;

  @Option(names = "--prefix", paramLabel = "TEXT", description = "Erase all keys that begin so.")
  private @Nullable String prefix;

  @Option(
      names = "--base64",
      description = "Decode the key or prefix from Base64, and use exactly those bytes.")
  private boolean isBase64;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "The partition of the one record to erase.")
  private @Nullable Integer partition;

  @Option(names = "--offset", paramLabel = "N", description = "The offset of that record.")
  private @Nullable Long offset;

  @Option(
      names = "--status",
      paramLabel = "ID",
      description = "Show the status of an earlier erasure, and erase nothing more.")
  private @Nullable String earlierId;

  @Option(
      names = "--wait",
      description = "Rewrite the files now, and wait until no node has the records.")
  private boolean waits;

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      defaultValue = "3600",
      description = "Stop waiting after this time (default: ${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = {"--yes", "-y"},
      description = "Erase without asking for confirmation.")
  private boolean yes;

  @Option(
      names = "--dry-run",
      description = "Count the records, or check the offset, without erasing.")
  private boolean dryRun;

  @Override
  public Integer call() throws InterruptedException {
    checkOptions();
    TopicName name = new TopicName(topic);
    try (AdminSession session = AdminSession.waitingUpTo(requestTimeout(), client)) {
      ErasuresAdmin erasures = session.admin().erasures();
      JsonObject json = new JsonObject().put("topic", topic);
      if (dryRun) {
        return finish(preview(session, name, json), ExitCode.OK);
      }
      String id = earlierId;
      if (id == null) {
        confirm(erasures, name);
        ErasureReceipt receipt = AdminSession.await(erase(erasures, name));
        json.mergeIn(new JsonObject(receipt.toJson()));
        id = receipt.id();
        tell("erasure committed: readers of " + topic + " no longer get the records");
        tell("id: " + id);
      }
      if (!waits && earlierId == null) {
        tell("The nodes remove the bytes within about an hour. To check, add --status ID.");
        return finish(json, ExitCode.OK);
      }
      ErasureStatus status =
          waits ? await(erasures, name, id) : AdminSession.await(erasures.status(name, id, false));
      show(status);
      json.put("id", id).mergeIn(new JsonObject(status.toJson()));
      return finish(json, status.isComplete() ? ExitCode.OK : ExitCode.UNHEALTHY);
    }
  }

  /** The broker searches for the keys of a prefix for as long as its client waits. */
  private Duration requestTimeout() {
    long leastMs = REQUEST_TIMEOUT.toMillis();
    return prefix == null
        ? REQUEST_TIMEOUT
        : Duration.ofMillis(Math.clamp(seconds * 1_000L, leastMs, Integer.MAX_VALUE));
  }

  private void checkOptions() {
    boolean isOfRecord = partition != null || offset != null;
    if (Stream.of(key != null, prefix != null, isOfRecord, earlierId != null)
            .filter(is -> is)
            .count()
        != 1) {
      throw usageError("give either --key, or --prefix, or --partition and --offset, or --status");
    } else if (isOfRecord && (partition == null || offset == null || partition < 0 || offset < 0)) {
      throw usageError("one record needs both --partition and --offset, each 0 or more");
    } else if (key != null && key.isEmpty() && !isBase64) {
      throw usageError("--key is empty; to erase the empty key, add --base64");
    } else if (prefix != null && prefix.isEmpty()) {
      throw usageError("--prefix is empty; to erase every key, delete the topic");
    } else if (isBase64 && key == null && prefix == null) {
      throw usageError("--base64 needs --key or --prefix");
    } else if (dryRun && earlierId != null) {
      throw usageError("--dry-run needs --key, --prefix, or --partition and --offset");
    } else if (seconds < 1) {
      throw usageError("--timeout is " + seconds + ", expected 1 or more");
    }
  }

  private JsonObject preview(AdminSession session, TopicName name, JsonObject json)
      throws InterruptedException {
    json.put("dryRun", true);
    if (prefix != null) {
      PrefixPreview size = sizeOf(session.admin().erasures(), name, prefix);
      tell("keys with this prefix: %s, with %s records".formatted(size.keys(), size.records()));
      json.put("keys", size.keys()).put("records", size.records());
    } else if (key == null) {
      boolean isInLog =
          ErasurePreview.isInLog(
              session.admin(),
              new TopicPartition(name, Objects.requireNonNull(partition)),
              Objects.requireNonNull(offset));
      tell("offset %s is %s partition %s".formatted(offset, isInLog ? "in" : "outside", partition));
      json.put("inLog", isInLog);
    } else {
      byte[] bytes = LatestCommand.keyBytes(spec, key, isBase64);
      long count = ErasurePreview.countRecords(client.settings(Map.of()), topic, bytes);
      tell("records with exactly these key bytes: " + count);
      json.put("records", count);
    }
    tell("dry run: nothing was erased");
    return json;
  }

  private PrefixPreview sizeOf(ErasuresAdmin erasures, TopicName name, String given)
      throws InterruptedException {
    return AdminSession.await(erasures.previewPrefix(name, prefixBytes(given)));
  }

  private byte[] prefixBytes(String given) {
    return LatestCommand.keyBytes(spec, UserText.decoded(given, "--prefix"), isBase64);
  }

  private void confirm(ErasuresAdmin erasures, TopicName name) throws InterruptedException {
    if (yes || !Terminal.canAsk()) {
      return;
    }
    String what =
        key == null
            ? "offset %s of partition %s".formatted(offset, partition)
            : "all records of this key";
    if (prefix != null) {
      PrefixPreview size = sizeOf(erasures, name, prefix);
      what =
          "all keys with this prefix (now at least %s, with %s records)"
              .formatted(size.keys(), size.records());
    }
    if (Terminal.declines("Erase %s from %s? This cannot be undone.".formatted(what, topic))) {
      throw new StreamException(ErrorCode.POLICY_VIOLATION, "not confirmed; nothing was erased");
    }
  }

  private Future<ErasureReceipt> erase(ErasuresAdmin erasures, TopicName name) {
    if (prefix != null) {
      return erasures.erasePrefix(name, prefixBytes(prefix));
    } else if (key == null) {
      return erasures.eraseRecord(
          new TopicPartition(name, Objects.requireNonNull(partition)),
          Objects.requireNonNull(offset));
    }
    // A key that the locale has garbled would erase nothing, and report success.
    return isBase64
        ? erasures.eraseKey(name, LatestCommand.keyBytes(spec, key, true))
        : erasures.eraseKey(name, UserText.decoded(key, "--key"));
  }

  /** Asks until the erasure is complete or the time is over, also while nodes restart. */
  private ErasureStatus await(ErasuresAdmin erasures, TopicName name, String id)
      throws InterruptedException {
    long notedNanos = System.nanoTime();
    long deadlineNanos = notedNanos + TimeUnit.SECONDS.toNanos(seconds);
    while (true) {
      ErasureStatus status = ask(erasures, name, id);
      long nowNanos = System.nanoTime();
      if (status.isComplete() || nowNanos - deadlineNanos >= 0) {
        return status;
      } else if (nowNanos - notedNanos >= NOTE_NANOS) {
        notedNanos = nowNanos;
        err().println("waiting: " + status.waiting().get(0).reason());
        err().flush();
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MS);
    }
  }

  private static ErasureStatus ask(ErasuresAdmin erasures, TopicName name, String id)
      throws InterruptedException {
    try {
      return AdminSession.await(erasures.status(name, id, true));
    } catch (StreamException e) {
      if (!e.code().retriable() || e.code() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        throw e;
      }
      ErasureStatus.Waiting unknown =
          new ErasureStatus.Waiting(-1, -1, String.valueOf(e.getMessage()));
      return new ErasureStatus(List.of(unknown), List.of());
    }
  }

  private void show(ErasureStatus status) {
    if (status.isComplete()) {
      tell("erasure complete: no replica of " + topic + " has the records");
    } else {
      tell("erasure not complete:");
      status.waiting().forEach(one -> tell("  " + one.reason()));
    }
    if (!status.copies().isEmpty()) {
      tell("copies that may remain:");
    }
    for (ErasureStatus.Copy copy : status.copies()) {
      String until =
          copy.untilMs() == ErasureStatus.UNTIL_DELETED
              ? "no expiry"
              : "until " + Instant.ofEpochMilli(copy.untilMs()).truncatedTo(ChronoUnit.SECONDS);
      tell("  %s (%s): %s".formatted(copy.kind(), until, copy.description()));
    }
  }

  private void tell(String line) {
    if (!output.isJson()) {
      print(line);
      out().flush();
    }
  }

  private int finish(JsonObject json, int exitCode) {
    if (output.isJson()) {
      print(json.encode());
    }
    return exitCode;
  }
}
