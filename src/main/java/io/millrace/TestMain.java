package io.millrace;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.server.TestServer;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

/**
 * The process of a broker that a test has started. Only {@code io.millrace.test} of the same build
 * talks to it, one request at a time, in lines of URL-encoded words:
 *
 * <pre>
 * standard input                          standard output
 * start (NAME VALUE)...                   ok KAFKA TCP HTTP DATA, or error MESSAGE
 * create TOPIC PARTITIONS (NAME VALUE)... ok, or error MESSAGE
 * </pre>
 *
 * <p>The operating system closes the input when the test's JVM ends, in whatever way. The process
 * then deletes its directory and halts, also in the middle of its start.
 */
final class TestMain {
  /** Threads of the broker may create files while the directory is deleted. */
  private static final int DELETE_ATTEMPTS = 20;

  private final Path directory;
  private final BlockingQueue<List<String>> requests = new LinkedBlockingQueue<>();

  TestMain(Path directory) {
    this.directory = directory;
  }

  /** Whether the jar's arguments are those of a test: no other directory may be deleted. */
  static boolean isMeant(String[] arguments) {
    return arguments.length == 2
        && arguments[0].equals("--test-broker")
        && new File(arguments[1]).getName().matches("millrace-test-\\d+");
  }

  /** Answers requests until the process is halted. */
  void run() {
    Runtime.getRuntime().addShutdownHook(new Thread(this::halt, "stop"));
    new Thread(this::readRequests, "test-input").start();
    TestServer server = new TestServer(directory.resolve("data"));
    while (true) {
      List<String> request = nextRequest();
      try {
        if (request.get(0).equals("start")) {
          reply("ok", server.start(settings(request, 1)));
        } else {
          server.createTopic(
              request.get(1), Integer.parseInt(request.get(2)), settings(request, 3));
          reply("ok", List.of());
        }
      } catch (Exception e) {
        reply("error", List.of(TestServer.describe(e)));
      }
    }
  }

  private List<String> nextRequest() {
    try {
      return requests.take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the test", e);
    }
  }

  private void readRequests() {
    try {
      new BufferedReader(new InputStreamReader(System.in, UTF_8))
          .lines()
          .map(line -> Arrays.stream(line.split(" ", -1)))
          .map(words -> words.map(word -> URLDecoder.decode(word, UTF_8)).toList())
          .forEach(requests::add);
    } finally {
      halt();
    }
  }

  private static Map<String, String> settings(List<String> words, int first) {
    Map<String, String> settings = new LinkedHashMap<>();
    for (int i = first; i < words.size(); i += 2) {
      settings.put(words.get(i), words.get(i + 1));
    }
    return settings;
  }

  private static void reply(String outcome, List<String> words) {
    StringBuilder line = new StringBuilder(outcome);
    words.forEach(word -> line.append(' ').append(URLEncoder.encode(word, UTF_8)));
    System.out.println(line);
  }

  /** A clean stop could take long, and would only sync data that is thrown away. */
  private synchronized void halt() {
    for (int i = 0; i < DELETE_ATTEMPTS && Files.exists(directory); i++) {
      try (Stream<Path> files = Files.walk(directory)) {
        files.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
      } catch (IOException | UncheckedIOException e) {
        System.err.println("cannot delete " + directory + ": " + e);
      }
    }
    Runtime.getRuntime().halt(0);
  }
}
