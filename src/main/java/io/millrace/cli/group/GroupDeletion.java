package io.millrace.cli.group;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ChangeQuestions;
import io.millrace.cli.common.Escapes;
import io.millrace.client.Admin;
import io.millrace.client.GroupDetails;
import io.millrace.model.ChangePreview;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The deletion of a group or a queue, for {@code group delete} and {@code queue delete}. */
public final class GroupDeletion {
  private GroupDeletion() {}

  /** Deletes it; with questions, only as it was shown. */
  public static void run(Admin admin, String group, Optional<ChangeQuestions> questions)
      throws InterruptedException {
    Optional<GroupDetails> found =
        questions.isEmpty()
            ? Optional.empty()
            : AdminSession.unless(ErrorCode.GROUP_ID_NOT_FOUND, admin.describeGroup(group));
    if (questions.isEmpty() || found.isEmpty()) {
      AdminSession.await(admin.deleteGroup(group));
      return;
    }
    GroupDetails details = found.get();
    requireEmpty(group, details);
    questions
        .get()
        .change(
            ChangePreview.Action.DELETE_GROUP,
            group,
            Map.of(),
            preview -> lines(preview, GroupReport.isQueue(details)));
  }

  /** The lines of a dry run. It fails if the group is absent or has members. */
  public static List<String> preview(Admin admin, String group) throws InterruptedException {
    GroupDetails details = AdminSession.await(admin.describeGroup(group));
    requireEmpty(group, details);
    ChangePreview preview =
        AdminSession.await(
            admin.previews().ofChange(ChangePreview.Action.DELETE_GROUP, group, Map.of()));
    List<String> lines = new ArrayList<>(lines(preview, GroupReport.isQueue(details)));
    lines.add("dry run: %s was not deleted".formatted(Escapes.show(group)));
    return lines;
  }

  private static void requireEmpty(String group, GroupDetails details) {
    if (!details.members().isEmpty()) {
      throw new StreamException(
          ErrorCode.NON_EMPTY_GROUP,
          "group '%s' has active members; stop them first".formatted(group));
    }
  }

  private static List<String> lines(ChangePreview preview, boolean isQueue) {
    List<String> lines = new ArrayList<>(effects(preview, isQueue));
    preview.warnings().forEach(warning -> lines.add("warning: " + Escapes.show(warning)));
    return lines;
  }

  private static List<String> effects(ChangePreview preview, boolean isQueue) {
    String name = Escapes.show(preview.name());
    int partitions = preview.partitions().size();
    if (partitions == 0) {
      return List.of();
    } else if (!isQueue) {
      return List.of(
          "deletes %s committed %s of %s"
              .formatted(partitions, partitions == 1 ? "offset" : "offsets", name));
    }
    ChangePreview.Counts jobs = preview.total();
    return List.of(
        "deletes what %s knows of its jobs: %s finished (%s dead), %s unfinished (%s scheduled or delayed)%s"
            .formatted(
                name,
                jobs.finished(),
                jobs.dead(),
                jobs.unfinished(),
                jobs.delayed(),
                jobs.isExact() ? "" : "; not all partitions have told their exact counts"),
        "a worker that starts it again from the earliest offset runs the finished jobs again");
  }
}
