import io.millrace.testing.BrowserPage;
import java.nio.file.Path;

/** A browser that opens a page once, and prints each text when it appears: PROFILE URL TEXT... */
public final class PageTexts {
  public static void main(String[] arguments) throws Exception {
    try (BrowserPage page = BrowserPage.open(Path.of(arguments[0]))) {
      page.navigate(arguments[1]);
      for (int at = 2; at < arguments.length; at++) {
        page.awaitText(arguments[at]);
        System.out.println(arguments[at]);
      }
    }
  }
}
