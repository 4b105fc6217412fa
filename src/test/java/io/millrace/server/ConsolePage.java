package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.BrowserPage;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** What a user does in the console, and the check that everybody can use what it shows. */
record ConsolePage(BrowserPage page) {
  static final int WIDE = 1280;
  static final int PHONE = 390;

  /** Opens the console of a broker as its administrator. */
  static ConsolePage open(Path profile, GuardedBroker broker) throws Exception {
    ConsolePage console = new ConsolePage(BrowserPage.open(profile));
    console.page.look(WIDE, false);
    console.page.navigate(broker.uri("/").toString());
    return console;
  }

  /** Fills in the log-in, once it is asked for. */
  void logIn(String user, String password) {
    var unused = page.await("document.activeElement.id === 'user'");
    page.type(user);
    page.press("Tab");
    page.type(password);
    page.press("Enter");
    page.awaitText("Log out");
  }

  void visit(String address) {
    var unused = page.eval("location.hash = " + Json.encode(address));
  }

  /**
   * Clicks the enabled button, link or checkbox with this text, label or name; in a dialog, there.
   */
  void click(String label) {
    var unused =
        page.await(
            """
            [...(document.querySelector('dialog') ?? document).querySelectorAll('button:enabled, a, [type=checkbox]')]
              .filter((e) => [e.textContent, e.ariaLabel, e.name].includes(%1$s)).slice(0, 1).map((e) => e.click()).length\
            """
                .formatted(Json.encode(label)));
  }

  /** Puts a value into a field or a choice, as typing or choosing does. */
  void fill(String selector, String value) {
    var unused =
        page.await(
            """
            ['input', 'change'].map((type) => Object.assign(document.querySelector(%s), {value: %s}).dispatchEvent(new Event(type))).length\
            """
                .formatted(Json.encode(selector), Json.encode(value)));
  }

  /** The text of an element, once there is one. */
  String text(String selector) {
    return (String) page.await("document.querySelector(" + Json.encode(selector) + ").textContent");
  }

  /** Presses the keys of a text in a field, behind what it has. */
  void type(String selector, String text) {
    var unused =
        page.await("(document.querySelector(%s).focus(), true)".formatted(Json.encode(selector)));
    page.press(text.split(""));
  }

  /** Types the word that a dialog asks for, and clicks its button. */
  void confirm(String typed, String button) {
    fill("dialog input", typed);
    click(button);
  }

  /** Checks what is shown on a dark phone; with {@code -Dmillrace.pictures} also wide. */
  void assertUsable(String name) throws IOException {
    page.look(PHONE, true);
    List<String> faults = new ArrayList<>(faults(name + " phone"));
    if (System.getProperty("millrace.pictures") != null) {
      for (boolean isDark : new boolean[] {true, false}) {
        page.look(WIDE, isDark);
        faults.addAll(faults(name + (isDark ? " dark" : " light")));
      }
    }
    page.look(WIDE, false);
    assertThat(faults).isEmpty();
  }

  void awaitNoDialog() {
    var unused = page.await("!document.querySelector('dialog')");
  }

  /**
   * The page's errors, violations of WCAG, and shifts that {@code window.shifts} has counted. With
   * {@code -Dmillrace.pictures=FOLDER} it also saves a picture.
   */
  List<String> faults(String name) throws IOException {
    if (page.eval("typeof axe").equals("undefined")) {
      try (InputStream axe = ConsolePage.class.getResourceAsStream("/axe.min.js")) {
        var unused = page.eval(new String(axe.readAllBytes(), StandardCharsets.UTF_8) + ";0");
      }
    }
    JsonArray faults =
        new JsonArray(
            (String)
                page.eval(
                    """
                    axe.run(document, {resultTypes: ['violations'], runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa']}).then((r) => {
                      const found = r.violations.map((v) => v.id + ': ' + v.nodes.map((n) => n.html.slice(0, 200)).join('; '));
                      if (document.documentElement.scrollWidth > innerWidth) found.push('wider than the window');
                      const dialog = document.querySelector('dialog');
                      if (dialog?.scrollWidth > dialog?.clientWidth) found.push('wider than its dialog');
                      for (const field of document.querySelectorAll('input[type=search]')) {
                        if (field.offsetParent && field.offsetWidth < 100) found.push('too narrow: ' + field.outerHTML);
                      }
                      if (window.shifts >= 0.01) found.push('moved by ' + window.shifts);
                      window.shifts = 0;
                      return JSON.stringify(found);
                    })\
                    """));
    List<String> all = new ArrayList<>(page.errors());
    faults.forEach(fault -> all.add((String) fault));
    String pictures = System.getProperty("millrace.pictures");
    if (pictures != null) {
      Path folder = Files.createDirectories(Path.of(pictures));
      page.picture(folder.resolve(name.replaceAll("[^a-z0-9]+", "-") + ".png"));
    }
    return all.stream().map(fault -> name + ": " + fault).toList();
  }
}
