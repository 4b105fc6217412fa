import io.millrace.testing.BrowserPage;
import java.nio.file.Path;

/** A browser that opens a page once, and prints each text when it appears: PROFILE URL TEXT... */
public final class PageTexts {
  /** The page's waits of 10 s for each text, since several commands may have to run before it. */
  private static final int WAITS = 9;

  public static void main(String[] arguments) throws Exception {
    try (BrowserPage page = BrowserPage.open(Path.of(arguments[0]))) {
      page.navigate(arguments[1]);
      for (int at = 2; at < arguments.length; at++) {
        awaitText(page, arguments[at]);
        System.out.println(arguments[at]);
      }
    }
  }

  private static void awaitText(BrowserPage page, String text) {
    for (int wait = 1; ; wait++) {
      try {
        page.awaitText(text);
        return;
      } catch (AssertionError late) {
        if (wait == WAITS) {
          throw late;
        }
      }
    }
  }
}
