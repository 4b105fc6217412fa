import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TableBlock;
import org.commonmark.ext.gfm.tables.TableCell;
import org.commonmark.ext.gfm.tables.TableRow;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.Node;
import org.commonmark.node.SoftLineBreak;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/** A page of the manual, whose headings have the anchors that GitHub gives them. */
final class ManualPage {
  private static final List<Extension> EXTENSIONS = List.of(TablesExtension.create());
  private static final Parser PARSER = Parser.builder().extensions(EXTENSIONS).build();
  private static final Pattern NOT_IN_ANCHORS =
      Pattern.compile("[^\\w\\- ]", Pattern.UNICODE_CHARACTER_CLASS);

  private final String source;
  private final String address;
  private final Node document;
  private final boolean isProse;
  private final Map<Heading, String> anchors = new LinkedHashMap<>();
  private final List<Reference> references = new ArrayList<>();

  /** A link in the text, to an address and an anchor that is empty or begins with "#". */
  record Reference(String address, String anchor, String label) {}

  /**
   * @param source its path in the project
   * @param address its path in the site
   * @param isProse false for a file's text or a folder's list, which navigation and search omit
   */
  ManualPage(String source, String address, Node document, boolean isProse) {
    this.source = source;
    this.address = address;
    this.document = document;
    this.isProse = isProse;
    Set<String> taken = new HashSet<>();
    document.accept(
        new AbstractVisitor() {
          @Override
          public void visit(Heading heading) {
            String wanted = anchorOf(heading);
            String anchor = wanted;
            for (int repeat = 1; !taken.add(anchor); repeat++) {
              anchor = wanted + "-" + repeat;
            }
            anchors.put(heading, anchor);
          }
        });
  }

  private String anchorOf(Heading heading) {
    String text = textOf(heading);
    if (isSettings() && heading.getFirstChild() instanceof Code) {
      return text;
    }
    return NOT_IN_ANCHORS.matcher(text.toLowerCase(Locale.ROOT)).replaceAll("").replace(' ', '-');
  }

  static Node parse(String markdown) {
    return PARSER.parse(markdown);
  }

  static String escape(String text) {
    return text.replace("&", "&amp;").replace("<", "&lt;").replace("\"", "&quot;");
  }

  /** The words of a node, without markup. */
  static String textOf(Node node) {
    if (node instanceof Text text) {
      return text.getLiteral();
    } else if (node instanceof Code code) {
      return code.getLiteral();
    } else if (node instanceof FencedCodeBlock code) {
      return code.getLiteral();
    } else if (node instanceof SoftLineBreak) {
      return " ";
    }
    StringJoiner text = new StringJoiner(node instanceof TableRow ? " · " : "");
    for (Node child = node.getFirstChild(); child != null; child = child.getNext()) {
      text.add(textOf(child));
    }
    return text.toString();
  }

  String source() {
    return source;
  }

  String address() {
    return address;
  }

  Node document() {
    return document;
  }

  boolean isProse() {
    return isProse;
  }

  boolean isSettings() {
    return source.equals(GeneratedPages.SETTINGS);
  }

  /** The headings with their anchors, from the top. */
  Map<Heading, String> anchors() {
    return anchors;
  }

  String title() {
    return anchors.keySet().stream().findFirst().map(ManualPage::textOf).orElse(source);
  }

  /** The title without its explanation after a colon. */
  String shortTitle() {
    return title().replaceFirst(": .*", "");
  }

  /** The relative path to the top of the site: empty, or with a slash at its end. */
  String root() {
    return "../".repeat(address.split("/").length - 1);
  }

  /** Notes a link in the page's text, and returns its relative URL. */
  String refer(Reference reference) {
    references.add(reference);
    return root() + reference.address() + reference.anchor();
  }

  /** The links to other pages, from the top. */
  List<Reference> references() {
    return references;
  }

  String html() {
    return HtmlRenderer.builder()
        .extensions(EXTENSIONS)
        .attributeProviderFactory(context -> this::addAttributes)
        .build()
        .render(document);
  }

  private void addAttributes(Node node, String tag, Map<String, String> attributes) {
    if (node instanceof Heading heading) {
      attributes.put("id", anchors.get(heading));
    } else if (node instanceof TableCell cell && !cell.isHeader()) {
      attributes.put("data-column", columnOf(cell));
    } else if (node instanceof TableBlock || tag.equals("pre")) {
      // They can be wider than the window, and the keyboard must be able to scroll them.
      attributes.put("tabindex", "0");
    }
  }

  /** The heading of a cell's column, which a narrow window shows beside the cell. */
  private static String columnOf(TableCell cell) {
    Node table = cell.getParent().getParent().getParent();
    Node heading = table.getFirstChild().getFirstChild().getFirstChild();
    for (Node left = cell.getPrevious(); left != null; left = left.getPrevious()) {
      heading = heading.getNext();
    }
    return textOf(heading);
  }
}
