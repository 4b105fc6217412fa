package io.millrace.test;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The process of a broker with its temporary directory, and this end of the pipes that {@code
 * io.millrace.TestMain} describes. The log goes to a file, as a full pipe would stall the broker.
 */
final class ServerProcess {
  private static final System.Logger LOG = System.getLogger(ServerProcess.class.getName());
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String LOG_FILE = "broker.log";
  private static final int TAIL_BYTES = 8192;
  private static final int TAIL_LINES = 20;

  /**
   * Verifying the classes of a released jar once more takes a quarter of a first start. The option
   * is deprecated, so a JVM may warn of it or not know it.
   */
  private static final List<String> WITHOUT_VERIFICATION =
      List.of(
          "-XX:+IgnoreUnrecognizedVMOptions",
          "-XX:-PrintWarnings",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:-BytecodeVerificationRemote");

  /** Stands among the replies for the end of the process's output. */
  private static final String ENDED = "";

  private final Process process;
  private final Path directory;
  private final Optional<ClassArchive> archive;
  private final Duration timeout;
  private final BlockingQueue<String> replies = new LinkedBlockingQueue<>();
  private boolean closed;

  ServerProcess(Process process, Path directory, Optional<ClassArchive> archive, Duration timeout) {
    this.process = process;
    this.directory = directory;
    this.archive = archive;
    this.timeout = timeout;
    Thread reader = new Thread(this::readReplies, "millrace-" + process.pid());
    reader.setDaemon(true);
    reader.start();
  }

  /** Launches a process, which waits for its first request. */
  static ServerProcess launch() {
    try {
      ServerJar source = ServerJar.find();
      Optional<Path> cached =
          JarCache.directory(System::getProperty, System::getenv)
              .flatMap(cache -> cached(source, cache));
      Path directory = Files.createTempDirectory("millrace-test-").toAbsolutePath();
      try {
        Path jar = cached.isPresent() ? cached.get() : source.unpack(directory);
        Optional<ClassArchive> archive = cached.map(each -> new ClassArchive(each, directory));
        List<String> arguments = new ArrayList<>(WITHOUT_VERIFICATION);
        archive.ifPresent(each -> arguments.addAll(each.options()));
        // Native libraries are unpacked there.
        arguments.add("-Djava.io.tmpdir=" + directory);
        arguments.addAll(List.of("-jar", jar.toString(), "--test-broker", directory.toString()));
        Process process =
            ChildJvm.of(arguments).redirectError(directory.resolve(LOG_FILE).toFile()).start();
        return new ServerProcess(process, directory, archive, TIMEOUT);
      } catch (IOException e) {
        Directories.delete(directory);
        throw e;
      }
    } catch (IOException e) {
      throw new UncheckedIOException("Millrace could not start: " + e, e);
    }
  }

  private static Optional<Path> cached(ServerJar source, Path cache) {
    try {
      return Optional.of(new JarCache(cache).get(source));
    } catch (IOException e) {
      LOG.log(
          Level.WARNING,
          "Brokers start slower, because {0} cannot be used ({1}); name another directory with -D{2}",
          cache,
          e,
          JarCache.PROPERTY);
      return Optional.empty();
    }
  }

  Path logFile() {
    return directory.resolve(LOG_FILE);
  }

  /**
   * Sends a request and returns the words of its reply.
   *
   * @param what completes "Millrace could not" in the message of a failure
   */
  synchronized List<String> ask(String what, List<String> request) {
    if (closed) {
      throw new IllegalStateException("Millrace could not " + what + ": the broker is closed");
    }
    try {
      send(request);
      String reply = replies.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
      if (reply == null) {
        kill(); // A late reply would be taken for that of the next request.
        throw failure(what, "no answer within " + timeout.toSeconds() + " s");
      }
      if (reply.equals(ENDED)) {
        replies.add(ENDED);
        throw failure(what, ending());
      }
      List<String> words =
          Arrays.stream(reply.split(" ", -1)).map(word -> URLDecoder.decode(word, UTF_8)).toList();
      if (words.get(0).equals("error")) {
        throw failure(what, words.get(1));
      }
      return words.subList(1, words.size());
    } catch (InterruptedException e) {
      kill();
      Thread.currentThread().interrupt();
      throw new IllegalStateException("Millrace could not " + what + ": interrupted", e);
    }
  }

  /** Throws if the process has ended, with its last words. */
  void requireRunning() {
    if (!process.isAlive()) {
      throw failure("go on", ending());
    }
  }

  /**
   * Kills the process and deletes its directory.
   *
   * @param hasRun whether it has started, so that the classes it has loaded are worth an archive
   */
  synchronized void close(boolean hasRun) {
    if (closed) {
      return;
    }
    closed = true;
    kill();
    try {
      List<String> classes =
          hasRun && archive.isPresent() ? archive.get().loadedClasses() : List.of();
      // First, as the test may be killed while the archive is written.
      Directories.delete(directory);
      archive.ifPresent(each -> each.writeIfMissing(classes));
    } catch (IOException e) {
      LOG.log(Level.WARNING, "Cannot clean up " + directory, e);
    }
  }

  private void send(List<String> request) {
    String line =
        request.stream()
            .map(word -> URLEncoder.encode(word, UTF_8))
            .collect(Collectors.joining(" ", "", "\n"));
    try {
      OutputStream input = process.getOutputStream();
      input.write(line.getBytes(UTF_8));
      input.flush();
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "The broker has ended, which its reader reports", e);
    }
  }

  /** Other lines are the JVM's own, such as those of a thread dump. */
  private void readReplies() {
    try (BufferedReader output = process.inputReader(UTF_8)) {
      output.lines().filter(line -> line.matches("(ok|error)( .*)?")).forEach(replies::add);
    } catch (IOException | UncheckedIOException e) {
      LOG.log(Level.DEBUG, "The output of a killed broker was closed", e);
    } finally {
      replies.add(ENDED);
    }
  }

  private void kill() {
    process.destroyForcibly().onExit().join();
  }

  private String ending() {
    return "its process ended with exit code " + process.onExit().join().exitValue();
  }

  private IllegalStateException failure(String what, String cause) {
    return new IllegalStateException("Millrace could not " + what + ": " + cause + logTail());
  }

  private String logTail() {
    try (InputStream log = Files.newInputStream(logFile())) {
      log.skipNBytes(Math.max(0, Files.size(logFile()) - TAIL_BYTES));
      List<String> lines = new String(log.readNBytes(TAIL_BYTES), UTF_8).lines().toList();
      List<String> last = lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size());
      return last.isEmpty() ? "" : "\nThe end of its log:\n" + String.join("\n", last);
    } catch (IOException e) {
      return "\nIts log cannot be read: " + e;
    }
  }
}
