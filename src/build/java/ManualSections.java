import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.commonmark.ext.gfm.tables.TableHead;
import org.commonmark.ext.gfm.tables.TableRow;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.Node;
import org.commonmark.node.Paragraph;

/** The text of the manual by section, which {@code search.js} indexes in the browser. */
final class ManualSections {
  private static final ObjectMapper JSON = new ObjectMapper();

  private ManualSections() {}

  /** The sections of all pages. The type {@code Section} in {@code search.js} has their fields. */
  static byte[] json(List<ManualPage> pages) throws IOException {
    Map<String, Set<String>> labels = new HashMap<>();
    for (ManualPage page : pages) {
      for (ManualPage.Reference link : page.references()) {
        labels
            .computeIfAbsent(link.address() + link.anchor(), target -> new TreeSet<>())
            .add(link.label());
      }
    }
    ArrayNode sections = JSON.createArrayNode();
    for (ManualPage page : pages.stream().filter(ManualPage::isProse).toList()) {
      ObjectNode section = null;
      for (Node block = page.document().getFirstChild(); block != null; block = block.getNext()) {
        if (block instanceof Heading heading) {
          String anchor = section == null ? "" : "#" + page.anchors().get(heading);
          section =
              sections
                  .addObject()
                  .put("address", page.address() + anchor)
                  .put("page", page.shortTitle())
                  .put("heading", ManualPage.textOf(heading));
          section.putPOJO("labels", labels.getOrDefault(page.address() + anchor, Set.of()));
          section.putArray("lines");
          section.putArray("keys");
          section.putArray("code");
          addCode(heading, section);
        } else if (section != null) {
          addText(block, section);
          addCode(block, section);
        }
      }
    }
    return JSON.writeValueAsBytes(sections);
  }

  private static void addCode(Node node, ObjectNode section) {
    if (node instanceof Code code && code.getLiteral().matches("[a-z]+")) {
      section.withArray("code").add(code.getLiteral());
    }
    for (Node child = node.getFirstChild(); child != null; child = child.getNext()) {
      addCode(child, section);
    }
  }

  private static void addText(Node node, ObjectNode section) {
    if (node instanceof TableRow) {
      section.withArray("keys").add(ManualPage.textOf(node.getFirstChild()));
    }
    if (node instanceof TableRow || node instanceof Paragraph || node instanceof FencedCodeBlock) {
      section.withArray("lines").add(ManualPage.textOf(node).replaceAll("\\s+", " ").strip());
    } else if (!(node instanceof TableHead)) {
      for (Node child = node.getFirstChild(); child != null; child = child.getNext()) {
        addText(child, section);
      }
    }
  }
}
