package io.millrace.architecture;

import io.millrace.testing.GeneratedPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The reference of the JavaScript client, which is generated from its type declarations. */
final class JavaScriptReferenceTest {
  private static final Path SOURCES = Path.of("src/main/resources/io/millrace/javascript");
  private static final Pattern COMMENT = Pattern.compile("(?s)/\\*\\*(.*?)\\*/");
  private static final Pattern EXPORT =
      Pattern.compile("export (interface|class|type|function) (\\w+).*");

  @Test
  void shouldListEveryDeclaration() throws IOException {
    String page =
        """
        # JavaScript client API

        These are the declarations of the package `millrace`. Start with the class [`Millrace`](#millrace), or with the [guide](../build/javascript-client.md). A member with `?` is optional.
        """
            + sections("millrace.d.ts", "")
            + sections("react.d.ts", "React: ");

    GeneratedPage.assertCurrent(Path.of("docs/reference/javascript-client.md"), page, getClass());
  }

  /** A section for each export. Each member is one line of its file, after its comment. */
  private static String sections(String file, String prefix) throws IOException {
    StringBuilder page = new StringBuilder();
    String comment = "";
    for (String line : withOneLineComments(file)) {
      Matcher export = EXPORT.matcher(line);
      if (line.strip().startsWith("//")) {
        comment = GeneratedPage.escape(line.strip().substring(2).strip());
        continue;
      } else if (export.matches()) {
        page.append("\n## ").append(prefix).append(export.group(2)).append("\n\n");
        page.append(comment.isEmpty() ? "" : comment + "\n\n");
        String declaration = line.replaceAll("^export | \\{$", "");
        if (!declaration.equals("interface " + export.group(2))) { // Else the heading says it all.
          page.append("```ts\n")
              .append(declaration)
              .append(line.endsWith("{") ? "\n```\n\n" : "\n```\n");
        }
        page.append(line.endsWith("{") ? "| member | description |\n|---|---|\n" : "");
      } else if (line.startsWith("  ")) {
        String member = line.strip().replaceAll(";$", "").replace("|", "\\|");
        page.append("| `").append(member).append("` | ").append(comment).append(" |\n");
      }
      comment = "";
    }
    return page.toString();
  }

  private static List<String> withOneLineComments(String file) throws IOException {
    return COMMENT
        .matcher(Files.readString(SOURCES.resolve(file)))
        .replaceAll(
            found ->
                Matcher.quoteReplacement("//" + found.group(1).replaceAll("\\s*\\n\\s*\\*?", "")))
        .lines()
        .toList();
  }
}
