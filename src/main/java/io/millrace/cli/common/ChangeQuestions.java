package io.millrace.cli.common;

import io.millrace.client.Admin;
import io.millrace.model.ChangePreview;
import io.millrace.model.ChangePreview.Action;
import io.millrace.model.ChangePreview.Seen;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The questions before a destructive change, which the broker then holds to what was shown.
 *
 * @param err gets the previews
 * @param declines asks a question; true unless the answer is yes
 */
public record ChangeQuestions(Admin admin, PrintWriter err, Predicate<String> declines) {
  /** Previews a change, and makes it as {@link #confirm} does. */
  public List<Long> change(
      Action action,
      String name,
      Map<TopicPartition, Long> offsets,
      Function<ChangePreview, List<String>> words)
      throws InterruptedException {
    ChangePreview preview = AdminSession.await(admin.previews().ofChange(action, name, offsets));
    return confirm(preview, words.apply(preview));
  }

  /**
   * Makes a previewed change, after a question if there is anything to tell. A topic that has got
   * more records meanwhile is deleted after another question.
   *
   * @return after a deletion of records, the new log start offsets
   * @throws StreamException if the user declines, or the preview is outdated
   */
  public List<Long> confirm(ChangePreview preview, List<String> lines) throws InterruptedException {
    ask(lines, "Go on?");
    try {
      return AdminSession.await(admin.previews().confirm(preview, false));
    } catch (StreamException e) {
      if (e.code() != ErrorCode.PREVIEW_OUTDATED || preview.action() != Action.DELETE_TOPIC) {
        throw e;
      }
      ChangePreview now =
          AdminSession.await(admin.previews().ofChange(preview.action(), preview.name(), Map.of()));
      if (!isWritten(preview.partitions(), now.partitions())) {
        throw e;
      }
      List<String> again = new ArrayList<>();
      again.add("a producer is active: %s has got records since the preview".formatted(now.name()));
      again.addAll(DeletionOptions.lines(now));
      ask(again, "Delete it, with whatever is still written?");
      return AdminSession.await(admin.previews().confirm(now, true));
    }
  }

  private static boolean isWritten(List<Seen> before, List<Seen> now) {
    return now.getFirst().topicId().equals(before.getFirst().topicId())
        && IntStream.range(0, now.size())
            .anyMatch(i -> now.get(i).to() > (i < before.size() ? before.get(i).to() : 0));
  }

  private void ask(List<String> lines, String question) {
    lines.forEach(err::println);
    err.flush();
    if (!lines.isEmpty() && declines.test(question)) {
      throw new StreamException(ErrorCode.POLICY_VIOLATION, "not confirmed; nothing was changed");
    }
  }
}
