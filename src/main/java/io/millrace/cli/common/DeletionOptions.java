package io.millrace.cli.common;

import io.millrace.client.Admin;
import io.millrace.model.ChangePreview;
import io.millrace.model.DeletionPreview;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * The options of commands that may delete records. Such a command says what goes, and asks first at
 * a terminal. A script is never asked.
 */
public final class DeletionOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  @Option(names = "--dry-run", description = "Show what would be deleted, without making changes.")
  private boolean dryRun;

  @Option(
      names = {"--yes", "-y"},
      description = "Delete records without asking for confirmation.")
  private boolean yes;

  private List<String> untold = List.of();

  public boolean isDryRun() {
    return dryRun;
  }

  /**
   * Shows a preview, and tells whether to make its change: always, unless this is a dry run.
   *
   * @throws StreamException if the user declines
   */
  public boolean confirm(Admin admin, Future<List<DeletionPreview>> preview)
      throws InterruptedException {
    return confirm(admin, preview, List.of());
  }

  /** The same, with sentences on effects that may delete no record yet. */
  public boolean confirm(Admin admin, Future<List<DeletionPreview>> preview, List<String> effects)
      throws InterruptedException {
    List<String> lines = new ArrayList<>(effects);
    try {
      lines.addAll(lines(dryRun ? "would delete" : "deletes", AdminSession.await(preview)));
    } catch (StreamException e) {
      if (isRefusal(e.code())) {
        throw e;
      }
      lines.add("what this deletes is not known: " + e.getMessage());
    }
    if (preview.succeeded()) {
      for (DeletionPreview each : preview.result()) {
        if (!each.topic().isEmpty()) {
          warnOfNoUndo(admin, new TopicName(each.topic()));
        }
      }
    }
    if (dryRun) {
      (lines.isEmpty() ? List.of("would delete no records now") : lines)
          .forEach(command.commandLine().getOut()::println);
      return false;
    }
    if (!asks()) {
      untold = lines;
      return true;
    }
    tell(lines);
    if (!lines.isEmpty() && Terminal.declines("Go on?")) {
      throw new StreamException(ErrorCode.POLICY_VIOLATION, "not confirmed; nothing was changed");
    }
    return true;
  }

  /** As {@link YesOption#questions}; also empty for a dry run. */
  public Optional<ChangeQuestions> questions(Admin admin) throws InterruptedException {
    return yes || dryRun ? Optional.empty() : YesOption.atTerminal(admin, command);
  }

  /** The sentences about the records that a change deletes. */
  public static List<String> lines(ChangePreview preview) {
    return Stream.concat(
            preview.warnings().stream().map(warning -> "warning: " + warning),
            lines("deletes", preview.deletes()).stream())
        .toList();
  }

  /** As {@link #confirm}, for a command whose purpose is to delete: it only warns a script. */
  public boolean confirmRecords(Admin admin, TopicName topic, Map<Integer, Long> beforeOffsets)
      throws InterruptedException {
    if (dryRun || asks()) {
      return confirm(admin, admin.previews().ofRecords(topic, beforeOffsets));
    }
    warnOfNoUndo(admin, topic);
    return true;
  }

  /**
   * A failure is left to the change itself, which may need other rights, or meet an earlier
   * release.
   */
  private void warnOfNoUndo(Admin admin, TopicName topic) throws InterruptedException {
    List<String> warnings =
        AdminSession.await(admin.previews().undoWarnings(topic).otherwise(List.of()));
    tell(warnings.stream().map(warning -> "warning: " + warning).toList());
  }

  /** Tells those who were not asked what goes, now that the broker has accepted the change. */
  public void onChanged() {
    tell(untold);
  }

  public boolean asks() {
    return !yes && Terminal.canAsk();
  }

  private void tell(List<String> lines) {
    lines.forEach(command.commandLine().getErr()::println);
    command.commandLine().getErr().flush();
  }

  /** Whether the change itself would fail in the same way. */
  private static boolean isRefusal(ErrorCode code) {
    return switch (code) {
      case INVALID_CONFIG,
          POLICY_VIOLATION,
          UNKNOWN_TOPIC_OR_PARTITION,
          TOPIC_AUTHORIZATION_FAILED,
          CLUSTER_AUTHORIZATION_FAILED ->
          true;
      default -> false;
    };
  }

  private static List<String> lines(String verb, List<DeletionPreview> previews) {
    return previews.stream()
        .map(
            each ->
                "%s from %s: %s"
                    .formatted(
                        verb,
                        each.topic().isEmpty() ? "a topic that you may not describe" : each.topic(),
                        amounts(each)))
        .toList();
  }

  private static String amounts(DeletionPreview preview) {
    List<String> parts = new ArrayList<>();
    if (preview.records() > 0 || preview.storedBytes() > 0) {
      parts.add(
          String.format(
              Locale.ROOT,
              "about %,d %s, %,d bytes on the nodes",
              preview.records(),
              preview.records() == 1 ? "record" : "records",
              preview.localBytes()));
    }
    if (preview.storedBytes() > 0) {
      parts.add(String.format(Locale.ROOT, "%,d bytes in the object store", preview.storedBytes()));
    }
    if (preview.compacts()) {
      parts.add("older records of each key by compaction");
    }
    if (preview.uncountedPartitions() > 0) {
      parts.add(
          "an unknown amount in %s of its partitions, which did not answer"
              .formatted(preview.uncountedPartitions()));
    }
    return String.join(", ", parts) + when(preview);
  }

  private static String when(DeletionPreview preview) {
    return preview.laterRecords() == 0
        ? ""
        : String.format(
            Locale.ROOT,
            "; %,d of these records at the next retention check, and %,d later, as retention deletes only whole segments",
            preview.records() - preview.laterRecords(),
            preview.laterRecords());
  }
}
