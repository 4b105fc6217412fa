import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.commonmark.node.Code;
import org.commonmark.node.Document;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.Node;
import org.commonmark.node.Paragraph;
import org.commonmark.node.Text;

/** The pages of the manual for what is not Markdown: the broker settings, a file and a folder. */
final class GeneratedPages {
  static final String SETTINGS = "conf/server.yaml";

  private static final Pattern GROUP = Pattern.compile("# ---- (.+) ----");
  private static final Pattern SETTING =
      Pattern.compile("# (?<text>.+) \\[(?<range>.+)]\n#(?<name>[\\w.-]+): (?<value>.*)");

  /** The names in highlight.js, where they differ from a file's extension. */
  private static final Map<String, String> LANGUAGES =
      Map.of("avsc", "json", "conf", "nginx", "Containerfile", "dockerfile", "service", "ini");

  private GeneratedPages() {}

  /** The page of {@link #SETTINGS}, with a section for each setting. */
  static Node settings(String yaml) {
    Node page = new Document();
    page.appendChild(heading(1, new Text("Broker settings: " + SETTINGS)));
    for (String block : yaml.strip().split("\n\n+|\n#\n")) {
      Matcher group = GROUP.matcher(block);
      Matcher setting = SETTING.matcher(block);
      if (group.matches()) {
        page.appendChild(heading(2, new Text(group.group(1))));
      } else if (setting.matches()) {
        page.appendChild(heading(3, new Code(setting.group("name"))));
        page.appendChild(paragraph(new Text(setting.group("text"))));
        page.appendChild(
            paragraph(
                new Text("Default: "),
                new Code(setting.group("value")),
                new Text(" (" + setting.group("range") + ")")));
      } else {
        page.appendChild(paragraph(new Text(block.replaceAll("(?m)^# ?", "").replace('\n', ' '))));
      }
    }
    return page;
  }

  /** The page that shows the text of a file. */
  static Node file(String path, String text) {
    String extension = path.replaceFirst(".*[./]", "");
    FencedCodeBlock code = new FencedCodeBlock();
    code.setInfo(LANGUAGES.getOrDefault(extension, extension));
    code.setLiteral(text);
    Node page = new Document();
    page.appendChild(heading(1, new Text(path.replaceFirst(".*/", ""))));
    page.appendChild(paragraph(new Code(path)));
    page.appendChild(code);
    return page;
  }

  /** The page that links to the files of a folder. */
  static Node folder(String path, List<String> names) {
    return ManualPage.parse(
        names.stream()
            .map(name -> "- [`" + name + "`](<" + name + ">)\n")
            .collect(Collectors.joining("", "# " + path + "\n\n", "")));
  }

  private static Node heading(int level, Node text) {
    Heading heading = new Heading();
    heading.setLevel(level);
    heading.appendChild(text);
    return heading;
  }

  private static Node paragraph(Node... parts) {
    Node paragraph = new Paragraph();
    for (Node part : parts) {
      paragraph.appendChild(part);
    }
    return paragraph;
  }
}
