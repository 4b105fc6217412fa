package io.millrace.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.model.system.Windows;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The smoke test of a platform: each protocol and codec, a file that another program has open, and
 * a kill. It needs only a JDK and the jar:
 *
 * <pre>java -cp target/millrace.jar src/test/java/io/millrace/process/Smoke.java [COMMAND...]</pre>
 *
 * <p>The command runs Millrace, and is this system's launcher by default.
 */
final class Smoke {
  private static final int TIMEOUT_SECONDS = 300;

  private final List<String> launcher;
  private final Path work = Files.createTempDirectory("millrace smoke");
  private final BlockingQueue<String> log = new LinkedBlockingQueue<>();
  private final List<String> written = new ArrayList<>();
  private Process broker;
  private String readyLine;

  private Smoke(List<String> launcher) throws IOException {
    this.launcher = launcher;
  }

  public static void main(String[] command) throws Exception {
    List<String> own =
        Windows.isThisSystem()
            ? List.of("cmd", "/c", "scripts\\millrace.cmd")
            : List.of("scripts/millrace");
    Smoke smoke = new Smoke(command.length == 0 ? own : List.of(command));
    try {
      smoke.check();
    } finally {
      kill();
    }
    try (Stream<Path> files = Files.walk(smoke.work)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
    System.out.println("ok      the smoke test has passed");
  }

  private void check() throws Exception {
    start();
    for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) {
      send(codec);
    }
    try (InputStream backup = Files.newInputStream(work.resolve("data/checkpoints"))) {
      backup.readAllBytes();
      send("none");
      if (Windows.isThisSystem()) {
        awaitLine("cannot write checkpoints");
      }
      send("none");
    }
    // Elsewhere, the locale decides which characters an argument can have.
    String key = Windows.isThisSystem() ? "\u6771\u4eac *" : "a *";
    Path value = Files.writeString(work.resolve("value.txt"), "open\n");
    run("produce", "smoke", "--key", key, value.toString(), "-b", address("tcp"));
    written.add("0@%s\t%s\topen".formatted(written.size(), key));

    kill();
    start();
    List<String> read = run("consume", "smoke", "--via", "websocket", "-b", address("http"));
    require(read.equals(written), "read " + read + ", expected " + written);
    try (InputStream page = URI.create("http://" + address("http")).toURL().openStream()) {
      require(new String(page.readAllBytes(), UTF_8).contains("Millrace"), "no console");
    }
  }

  private ProcessBuilder command(String... arguments) {
    return new ProcessBuilder(Stream.concat(launcher.stream(), Stream.of(arguments)).toList());
  }

  private void start() throws Exception {
    broker =
        command(
                "serve",
                "--data",
                work.resolve("data").toString(),
                "--set=tcp.port=0",
                "--set=http.port=0",
                "--set=kafka.port=0",
                "--set=topic.defaults.flush.messages=1")
            .redirectErrorStream(true)
            .start();
    BufferedReader output = broker.inputReader(UTF_8);
    Thread reader = new Thread(() -> output.lines().peek(System.out::println).forEach(log::add));
    reader.setDaemon(true);
    reader.start();
    readyLine = awaitLine("millrace is ready: ");
  }

  private String awaitLine(String part) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (true) {
      String line = log.poll(1, TimeUnit.SECONDS);
      if (line != null && line.contains(part)) {
        return line;
      }
      require(broker.isAlive() && System.nanoTime() < deadline, "the broker has not said: " + part);
    }
  }

  private String address(String protocol) {
    return readyLine.replaceFirst(".*? " + protocol + " ([^,]+),.*", "$1");
  }

  private void send(String codec) throws Exception {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            address("kafka"),
            "compression.type",
            codec,
            "enable.metrics.push",
            false,
            "max.block.ms",
            TIMEOUT_SECONDS * 1000);
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      producer.send(new ProducerRecord<>("smoke", "codec", codec)).get();
    }
    written.add("0@%s\tcodec\t%s".formatted(written.size(), codec));
  }

  private List<String> run(String... arguments) throws Exception {
    Path out = work.resolve("out.txt");
    Path errors = work.resolve("errors.txt");
    Process process =
        command(arguments).redirectOutput(out.toFile()).redirectError(errors.toFile()).start();
    boolean isDone = process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
    require(isDone, arguments[0] + " failed: " + new String(Files.readAllBytes(errors), UTF_8));
    return Files.readAllLines(out);
  }

  /** Kills all that this test has started. On Windows, the broker is a child of its launcher. */
  private static void kill() throws Exception {
    for (ProcessHandle process : ProcessHandle.current().descendants().toList()) {
      process.destroyForcibly();
      process.onExit().get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise);
    }
  }
}
