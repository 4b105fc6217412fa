package io.millrace.cli.setup;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The check that nodes would start with their folders. Only a problem that a command adds makes it
 * fail, since the node's environment or its own copy of a file may solve an older one.
 */
final class FolderCheck {
  private final Path root;
  private final StartCheck start;

  FolderCheck(Path root, StartCheck start) {
    this.root = root;
    this.start = start;
  }

  /** The problems of a node with these settings, and with the files that its folder has. */
  List<String> problems(PlannedNode node, Map<String, String> settings) {
    String folder = root.resolve(node.folder()).toAbsolutePath().toString();
    return start.problems(settings, file -> file.startsWith(folder) && Files.exists(Path.of(file)));
  }

  /**
   * Checks the change of a folder's settings.
   *
   * @throws StreamException INVALID_CONFIG if it adds a problem
   */
  void requireNoNewProblem(PlannedNode node, Map<String, String> from, Map<String, String> to) {
    List<String> added = new ArrayList<>(problems(node, to));
    if (!added.isEmpty()) {
      added.removeAll(problems(node, from));
    }
    refuse(node, added);
  }

  /**
   * Checks the settings that a plan gives to new folders, which have no files yet.
   *
   * @throws StreamException INVALID_CONFIG if a start would refuse them
   */
  void requireStartable(SetupPlan plan, PlannedNode node) {
    refuse(node, start.problems(NodeSettings.values(plan, node), file -> false));
  }

  private static void refuse(PlannedNode node, List<String> problems) {
    if (!problems.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "node %s would not start, so no file was changed: %s"
              .formatted(node.id(), String.join("\n", problems)));
    }
  }
}
