import io.millrace.testing.BrowserPage;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A reader of one page of the manual, who types its commands into one shell and compares what they
 * print. docs/internals/contributor-recipes.md explains how a page marks them.
 *
 * <p>Arguments: the page, a folder that stands for the reader's home, and optionally a regular
 * expression for commands to leave out. The property {@code repeat.seconds} limits each wait.
 */
public final class FollowPage implements AutoCloseable {
  private static final Pattern PART =
      Pattern.compile("(?ms)^```(?<marks>[^\n]*)\n(?<code>.*?)^```$|^<!-- test: (?<acts>.*?) -->$");
  private static final Duration COMMAND_LIMIT = Duration.ofMinutes(15);
  private static final Duration REPEAT_LIMIT =
      Duration.ofSeconds(Long.getLong("repeat.seconds", 60));

  private final Path home;
  private final String skipped;
  private final Process shell;
  private final Writer keyboard;
  private final BufferedReader exitCodes;
  private final List<String> differences = new ArrayList<>();
  private BrowserPage browser;
  private int commands;

  private FollowPage(Path home, String skipped) throws IOException {
    this.home = home;
    this.skipped = skipped;
    shell =
        new ProcessBuilder("bash", "-o", "pipefail")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    keyboard = shell.outputWriter();
    exitCodes = shell.inputReader();
  }

  public static void main(String[] args) throws Exception {
    try (var reader = new FollowPage(Path.of(args[1]), args.length > 2 ? args[2] : "")) {
      reader.follow(Files.readString(Path.of(args[0])));
    }
  }

  private void follow(String page) throws Exception {
    for (Matcher part = PART.matcher(page); part.find() && !"end".equals(part.group("acts")); ) {
      if (part.group("acts") != null) {
        for (String act : part.group("acts").split(";\\s+")) {
          act(act);
        }
      } else {
        block(List.of(part.group("marks").split(" ")), part.group("code"));
      }
    }
    if (commands == 0 || !differences.isEmpty()) {
      throw new AssertionError(commands + " commands ran, and these differ: " + differences);
    }
  }

  private void block(List<String> marks, String code) throws Exception {
    String lines = code.replace("\\\n", " ");
    if (marks.contains("sh")) {
      for (String command : lines.split("\n")) {
        step(command, "...", marks);
      }
    } else if (marks.contains("console")) {
      for (String step : lines.substring(2).split("(?m)^\\$ ")) {
        String[] commandAndOutput = step.split("\n", 2);
        step(commandAndOutput[0], commandAndOutput[1], marks);
      }
    } else if (marks.contains("browser")) {
      browser.eval(
          "console.log = (...words) => document.body.append(words.join(' '));"
              + ("void (async () => {" + code + "})().catch(console.log)"));
    }
  }

  private void step(String command, String shown, List<String> marks) throws Exception {
    if (command.matches(skipped)) {
      System.out.println("skipped: " + command);
      return;
    }
    System.out.println("$ " + command);
    Path output = home.resolve("output-" + commands++);
    Pattern expected = expectation(shown, marks.contains("varies"));
    Callable<Boolean> prints = () -> expected.matcher(read(output)).matches();
    Callable<Boolean> ends = () -> (run(command, output) != 0) == marks.contains("fails");

    boolean canGoOn;
    if (marks.contains("terminal")) {
      canGoOn = run(command + " & terminal=$!", output) == 0 && repeat(prints);
    } else if (marks.contains("repeat")) {
      canGoOn = repeat(() -> ends.call() && prints.call());
    } else {
      canGoOn = ends.call();
    }
    System.out.print(read(output));
    if (!canGoOn) {
      throw new AssertionError("failed: " + command + "\nThe page shows:\n" + shown);
    }
    if (!prints.call()) {
      System.out.println("DIFFERS from the page:\n" + shown);
      differences.add(command);
    }
  }

  /** The output that a page shows. Dots stand for any text in a line, or alone for any lines. */
  private static Pattern expectation(String shown, boolean numbersVary) {
    StringBuilder pattern = new StringBuilder();
    for (String line : shown.lines().toList()) {
      String quoted =
          Pattern.quote(line.strip()).replace("...", "\\E.*\\Q").replaceAll(" +", "\\\\E +\\\\Q");
      if (numbersVary) {
        quoted = quoted.replaceAll("\\d+([.,]\\d+)*", "\\\\E[\\\\d.,]+\\\\Q");
      }
      pattern.append(line.equals("...") ? "(?s:.*)" : " *" + quoted + " *(?:\n|\\z)");
    }
    return Pattern.compile(pattern.toString());
  }

  /** The output of a command, without colours and the shell's notes on ended jobs. */
  private static String read(Path output) throws IOException {
    return Files.readString(output)
        .replaceAll("\\e\\[[\\d;]*m|(?m)^bash: line \\d+: +\\d+ (Killed|Terminated).*\n", "");
  }

  private int run(String command, Path output) throws Exception {
    keyboard.write(
        "{ %s\n} >'%s' 2>&1 </dev/null; echo $?\n"
            .formatted(command.replace("~/", home + "/"), output));
    keyboard.flush();
    return Integer.parseInt(
        ForkJoinPool.commonPool()
            .submit(exitCodes::readLine)
            .get(COMMAND_LIMIT.toSeconds(), TimeUnit.SECONDS));
  }

  private static boolean repeat(Callable<Boolean> attempt) throws Exception {
    long began = System.nanoTime();
    while (!attempt.call()) {
      if (System.nanoTime() - began > REPEAT_LIMIT.toNanos()) {
        return false;
      }
      Thread.sleep(500);
    }
    return true;
  }

  /** Does what the page's prose asks of the reader. */
  private void act(String act) throws Exception {
    System.out.println("> " + act);
    String[] words = act.split(" ", 2);
    switch (words[0]) {
      case "Ctrl-C" -> step("kill $terminal && wait $terminal", "...", List.of());
      case "run" -> step(words[1], "...", List.of());
      case "open" -> {
        if (browser == null) {
          browser = BrowserPage.open(home.resolve("browser"), Map.of("HOME", home.toString()));
        }
        browser.send("Network.clearBrowserCookies", new JsonObject());
        browser.send("Page.navigate", new JsonObject().put("url", words[1]));
      }
      case "close" -> {
        browser.close();
        browser = null;
      }
      case "type" -> {
        browser.await("document.activeElement.tagName === 'INPUT'");
        browser.type(words[1]);
      }
      case "press" -> browser.press(words[1]);
      case "see", "miss" -> {
        if (!repeat(() -> shows(words[1], words[0].equals("see")))) {
          throw new AssertionError(
              act + ": " + browser.eval("document.body.innerText") + browser.errors());
        }
      }
      default -> throw new IllegalArgumentException("no such act: " + act);
    }
  }

  private boolean shows(String text, boolean expected) {
    try {
      return Boolean.valueOf(expected)
          .equals(browser.eval("document.body?.innerText.includes(" + Json.encode(text) + ")"));
    } catch (AssertionError e) {
      System.out.println("asking again, as the page may be loading: " + e.getCause());
      return false;
    }
  }

  @Override
  public void close() {
    List<ProcessHandle> started = shell.descendants().toList();
    started.forEach(ProcessHandle::destroyForcibly);
    started.forEach(process -> process.onExit().join()); // The next page needs their ports.
    shell.destroy();
    if (browser != null) {
      browser.close();
    }
  }
}
