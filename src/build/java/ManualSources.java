import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;

/**
 * The pages and images of the manual: the Markdown files below {@code docs}, and every file or
 * folder of the project that a page links to. A file that is not Markdown becomes a page that shows
 * its text, so an example's HTML never runs with the console's origin.
 */
final class ManualSources {
  private static final String DOCS = "docs/";
  private static final String README = "README.md";
  private static final Pattern EXTERNAL = Pattern.compile("[a-zA-Z][a-zA-Z0-9+.-]*:.*|/.*");
  private static final Pattern IMAGE = Pattern.compile(".*\\.(svg|png)");

  /** The folders that a run of an example leaves behind. */
  private static final Set<String> OUTPUT =
      Set.of("target", "node_modules", "dist", "millrace-data");

  /** The files that a folder's page lists. A run may also leave keys, passwords and logs there. */
  private static final Pattern LISTED =
      Pattern.compile("[^.].*\\.(avsc|conf|css|html|java|js|json|md|mjs|py|ts|tsx|xml|yaml)");

  private final Path project;
  private final Map<Path, String> addresses = new HashMap<>();
  private final Deque<Path> unread = new ArrayDeque<>();
  private final List<ManualPage> pages = new ArrayList<>();
  private final Map<String, byte[]> images = new TreeMap<>();

  ManualSources(Path project) throws IOException {
    this.project = project;
    for (Path file : filesBelow(project.resolve(DOCS))) {
      if (file.toString().endsWith(".md")) {
        include(file);
      }
    }
    while (!unread.isEmpty()) {
      read(unread.remove());
    }
    pages.sort(Comparator.comparing(ManualPage::address));
  }

  /** The pages, in the order of their addresses. */
  List<ManualPage> pages() {
    return pages;
  }

  /** The images by their addresses. */
  Map<String, byte[]> images() {
    return images;
  }

  /** The text of a file, with the same line ends on every system. */
  static String text(Path file) throws IOException {
    try {
      return Files.readString(file).replace("\r\n", "\n");
    } catch (IOException e) {
      throw new IOException("the manual needs " + file + " as text in UTF-8", e);
    }
  }

  /** The path of a file below a folder, with the same separator on every system. */
  static String relative(Path folder, Path file) {
    return folder.relativize(file).toString().replace(File.separatorChar, '/');
  }

  /** Gives a file or folder its address in the site, and has it read. */
  private String include(Path file) {
    if (Files.isRegularFile(file.resolve(README))) {
      return include(file.resolve(README));
    }
    return addresses.computeIfAbsent(
        file,
        unknown -> {
          unread.add(file);
          return addressOf(file);
        });
  }

  private String addressOf(Path file) {
    String source = relative(project, file);
    String path = source.startsWith(DOCS) ? source.substring(DOCS.length()) : source;
    if (Files.isDirectory(file)) {
      return path + "/index.html";
    } else if (source.endsWith("/" + README)) {
      return path.substring(0, path.length() - README.length()) + "index.html";
    }
    return IMAGE.matcher(path).matches() ? path : path.replaceFirst("\\.md$", "") + ".html";
  }

  private void read(Path file) throws IOException {
    String source = relative(project, file);
    String address = addresses.get(file);
    if (Files.isDirectory(file)) {
      List<String> names = filesBelow(file).stream().map(each -> relative(file, each)).toList();
      add(file, new ManualPage(source, address, GeneratedPages.folder(source, names), false));
    } else if (source.endsWith(".png")) {
      images.put(address, Files.readAllBytes(file));
    } else if (source.endsWith(".svg")) {
      images.put(address, text(file).getBytes(StandardCharsets.UTF_8));
    } else if (source.endsWith(".md")) {
      add(file.getParent(), new ManualPage(source, address, ManualPage.parse(text(file)), true));
    } else if (source.equals(GeneratedPages.SETTINGS)) {
      add(
          file.getParent(),
          new ManualPage(source, address, GeneratedPages.settings(text(file)), true));
    } else {
      add(
          file.getParent(),
          new ManualPage(source, address, GeneratedPages.file(source, text(file)), false));
    }
  }

  /** Adds a page whose links start at a folder, and turns them into links within the site. */
  private void add(Path folder, ManualPage page) {
    pages.add(page);
    page.document()
        .accept(
            new AbstractVisitor() {
              @Override
              public void visit(Link link) {
                link.setDestination(follow(folder, page, link.getDestination(), link));
                visitChildren(link);
              }

              @Override
              public void visit(Image image) {
                image.setDestination(follow(folder, page, image.getDestination(), image));
              }
            });
  }

  /** A broken link stays as it is: it fails a test, and not a user's build. */
  private String follow(Path folder, ManualPage page, String link, Node label) {
    String path = link.replaceFirst("#.*", "");
    if (path.isEmpty() || EXTERNAL.matcher(link).matches()) {
      return link;
    }
    Path target = folder.resolve(path).normalize();
    if (!target.startsWith(project) || !Files.exists(target)) {
      return link;
    }
    return page.refer(
        new ManualPage.Reference(
            include(target), link.substring(path.length()), ManualPage.textOf(label)));
  }

  private static List<Path> filesBelow(Path folder) throws IOException {
    List<Path> files = new ArrayList<>();
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.sorted(Comparator.comparing(Path::toString)).toList()) {
        String name = entry.getFileName().toString();
        if (Files.isDirectory(entry)) {
          files.addAll(OUTPUT.contains(name) ? List.of() : filesBelow(entry));
        } else if (LISTED.matcher(name).matches()) {
          files.add(entry);
        }
      }
    }
    return files;
  }
}
