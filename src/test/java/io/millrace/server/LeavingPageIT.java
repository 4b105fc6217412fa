package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.BrowserPage;
import io.millrace.testing.LongRun;
import io.millrace.testing.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The last writes of a page whose user follows a link, in a real browser. */
@LongRun
final class LeavingPageIT {
  private static final Path GUIDE = Path.of("docs/build/javascript-client.md");

  /** The client has not written to the topic before, and has more than one send for each event. */
  private static final String EDITOR =
      """
      import('./millrace.js').then(async ({Millrace}) => {
        const client = new Millrace('/');
        await client.subscribe({topics: ['drafts']}).ready;
        const save = ({type}) => [1, 2].forEach((n) => client.send('drafts', [{value: `${type}${n}`}]));
        addEventListener('pagehide', save);
        document.addEventListener('visibilitychange', save);
        const draft = 'fetched';
        %s
      })
      """;

  private static final String READ_FIVE =
      """
      import('./millrace.js').then(async ({Millrace}) => {
        const reader = new Millrace('/').subscribe({topics: ['drafts'], start: 'earliest'});
        setTimeout(reader.close, 10000);
        const values = [];
        for await (const {value} of reader) if (values.push(value) === 5) break;
        return values.sort().join(' ');
      })
      """;

  @Test
  void shouldStoreTheSendsAndTheGuidesFetch(@TempDir Path folder) throws Exception {
    Tools.require(BrowserPage.CHROMIUM);
    try (GuardedBroker broker = new GuardedBroker(folder.resolve("data"), "security.mode", "open");
        BrowserPage page = ConsolePage.open(folder.resolve("profile"), broker).page()) {
      // given
      broker.http().post("/v1/topics/drafts", "{\"partitions\":1}");
      String listener =
          Files.readString(GUIDE)
              .replaceAll("(?s).*```ts\\R(document\\.addEventListener.*?)```.*", "$1")
              .replace("http://127.0.0.1:8080", "");
      var unused = page.eval(EDITOR.formatted(listener));

      // when
      page.navigate(broker.uri("/?next").toString());

      // then
      assertThat(page.eval(READ_FIVE))
          .isEqualTo("fetched pagehide1 pagehide2 visibilitychange1 visibilitychange2");
    }
  }
}
