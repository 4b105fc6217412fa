import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.commonmark.node.Heading;

/**
 * The navigation of the manual. Each folder of {@code docs} is a group, so a new page needs no
 * entry. A group's pages are in the order of the links in its own README, or else in that of the
 * manual.
 */
final class ManualNavigation {
  private static final String INDEX = "index.html";

  /** The group of the pages outside {@code docs}. */
  private static final String PROJECT = "project";

  /** The order of the groups. Other folders follow. */
  private static final List<String> FOLDERS =
      List.of("start", "build", "examples", "operate", "reference", "releases", "internals");

  /** A longer table of contents has only the upper headings. */
  private static final int MAX_CONTENTS = 200;

  private final Map<String, List<ManualPage>> groups = new LinkedHashMap<>();
  private final List<ManualPage> sequence = new ArrayList<>();

  ManualNavigation(List<ManualPage> pages) {
    Map<String, ManualPage> byAddress =
        pages.stream().collect(Collectors.toMap(ManualPage::address, page -> page));
    ManualPage home = byAddress.get(INDEX);
    pages.stream()
        .filter(page -> page.isProse() && page != home)
        .sorted(Comparator.comparing(page -> rank(FOLDERS, groupOf(page))))
        .forEach(
            page -> groups.computeIfAbsent(groupOf(page), name -> new ArrayList<>()).add(page));
    sequence.add(home);
    groups.forEach(
        (name, members) -> {
          ManualPage index = byAddress.getOrDefault(name + "/" + INDEX, home);
          List<String> linked =
              index.references().stream().map(ManualPage.Reference::address).toList();
          members.sort(
              Comparator.comparing((ManualPage page) -> page != index)
                  .thenComparing(page -> rank(linked, page.address())));
          sequence.addAll(members);
        });
  }

  private static int rank(List<String> order, String entry) {
    return order.contains(entry) ? order.indexOf(entry) : order.size();
  }

  private static String groupOf(ManualPage page) {
    String[] path = page.source().split("/");
    if (page.isSettings()) {
      return "reference";
    }
    return path.length > 2 && path[0].equals("docs") ? path[1] : PROJECT;
  }

  /** The links to all pages, with the group of this page open. */
  String sidebar(ManualPage current) {
    StringBuilder html = new StringBuilder(link(current, sequence.get(0), "Find your task", ""));
    groups.forEach(
        (name, members) -> {
          boolean isOpen =
              current == sequence.get(0)
                  ? members.contains(sequence.get(1))
                  : name.equals(groupOf(current));
          html.append(isOpen ? "\n<details open>" : "\n<details>")
              .append("<summary>")
              .append(name.substring(0, 1).toUpperCase(Locale.ROOT))
              .append(ManualPage.escape(name.substring(1)))
              .append("</summary><ul>");
          for (ManualPage page : members) {
            html.append("<li>").append(link(current, page, page.shortTitle(), "")).append("</li>");
          }
          html.append("</ul></details>");
        });
    return html.toString();
  }

  /** The links to the previous and the next page. */
  String neighbours(ManualPage current) {
    int index = sequence.indexOf(current);
    StringBuilder html = new StringBuilder();
    if (index > 0) {
      ManualPage previous = sequence.get(index - 1);
      html.append(link(current, previous, previous.shortTitle(), " rel=\"prev\""));
    }
    if (index >= 0 && index + 1 < sequence.size()) {
      ManualPage next = sequence.get(index + 1);
      html.append(link(current, next, next.shortTitle(), " rel=\"next\""));
    }
    return html.toString();
  }

  /** The links to the sections of a page; empty if it has none. */
  String contents(ManualPage page) {
    int deepest = page.anchors().size() > MAX_CONTENTS ? 2 : 3;
    StringBuilder items = new StringBuilder();
    for (Map.Entry<Heading, String> anchor : page.anchors().entrySet()) {
      int level = anchor.getKey().getLevel();
      if (level > 1 && level <= deepest) {
        items.append(
            "<li class=\"level-%s\"><a href=\"#%s\">%s</a></li>"
                .formatted(
                    level,
                    anchor.getValue(),
                    ManualPage.escape(ManualPage.textOf(anchor.getKey()))));
      }
    }
    return items.isEmpty()
        ? ""
        : "<nav class=\"contents\" aria-label=\"On this page\"><p>On this page</p><ul>"
            + items
            + "</ul></nav>";
  }

  private static String link(ManualPage from, ManualPage to, String label, String attributes) {
    return "<a href=\"%s\"%s>%s</a>"
        .formatted(
            from.root() + to.address(),
            from == to ? " aria-current=\"page\"" : attributes,
            ManualPage.escape(label));
  }
}
