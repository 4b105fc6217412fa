package io.millrace.endpoint.admin;

import io.millrace.bus.report.ProblemReport;
import io.millrace.bus.report.ProblemReport.Entry;
import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The summary of the notes about many abandoned groups, which would fill a list of problems. */
final class GroupNotes {
  private static final int MAX_SINGLE_NOTES = 10;
  private static final int NAMED_GROUPS = 5;

  private GroupNotes() {}

  /**
   * The sorted problems, with one note in place of many of a kind. It names the newest, since an
   * application that has just failed is among those.
   *
   * @param omitted the number of notes of each kind that the nodes have only counted
   */
  static List<Entry> summed(List<Entry> problems, Map<Kind, Integer> omitted) {
    List<Entry> summed = new ArrayList<>(problems);
    for (Kind kind : ProblemReport.COUNTED_KINDS) {
      List<Entry> notes = problems.stream().filter(each -> each.kind() == kind).toList();
      if (notes.size() > MAX_SINGLE_NOTES) {
        summed.removeAll(notes);
        summed.add(summary(kind, notes, notes.size() + omitted.getOrDefault(kind, 0)));
      }
    }
    summed.sort(Comparator.comparing(Entry::kind));
    return summed;
  }

  private static Entry summary(Kind kind, List<Entry> oldestFirst, int count) {
    List<Evidence> newest = new ArrayList<>();
    for (int i = 1; i <= NAMED_GROUPS; i++) {
      Entry note = oldestFirst.get(oldestFirst.size() - i);
      newest.add(new Evidence(note.subject(), note.text()));
    }
    return new Entry(
        kind.name().toLowerCase(Locale.ROOT).replace('_', '-') + ":",
        kind,
        oldestFirst.get(0).sinceMs(),
        "",
        kind.phrase(count) + ".",
        "An application that takes a new group id at each start leaves its earlier groups behind.",
        newest,
        "Ask 'millrace why group NAME' about a group that should be running. Delete abandoned ones"
            + " with 'millrace group delete'.",
        "millrace group list",
        List.of());
  }
}
