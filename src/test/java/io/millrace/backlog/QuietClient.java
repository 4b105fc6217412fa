package io.millrace.backlog;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Another application, which writes 100 small records a second beside a load. It has its own JVM,
 * so that the load's garbage collections do not count as its latency.
 */
final class QuietClient {
  static final String TOPIC = "quiet";

  private final Process process;

  QuietClient(String bootstrap) throws IOException {
    this.process =
        new ProcessBuilder(
                "java",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                QuietClient.class.getName(),
                bootstrap)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    readLine();
  }

  /** Runs a load, and adds this client's latency to its figures. */
  Map<Figure, Double> beside(Callable<Map<Figure, Double>> load) throws Exception {
    process.outputWriter().append('\n').flush();
    Map<Figure, Double> figures = new EnumMap<>(load.call());
    process.outputWriter().append('\n').flush();
    figures.put(Figure.QUIET_P50, Double.parseDouble(readLine()));
    figures.put(Figure.QUIET_P99, Double.parseDouble(readLine()));
    return figures;
  }

  private String readLine() throws IOException {
    return Objects.requireNonNull(process.inputReader().readLine(), "the quiet client has exited");
  }

  void close() {
    process.destroy();
  }

  /** Writes from one line of input to the next, and then prints p50 and p99 in milliseconds. */
  public static void main(String[] arguments) throws Exception {
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    ProducerRecord<byte[], byte[]> record = new ProducerRecord<>(TOPIC, new byte[100]);
    Writer writer = new Writer(arguments[0], Map.of("linger.ms", 0));
    writer.write(100, number -> record);
    System.out.println("ready");
    while (input.readLine() != null) {
      SteadyWriter steady = new SteadyWriter(writer, 100, number -> record);
      if (input.readLine() == null) {
        return;
      }
      steady.stop();
      Map<Figure, Double> figures = steady.takeFigures();
      System.out.println(figures.get(Figure.WRITER_P50));
      System.out.println(figures.get(Figure.WRITER_P99));
    }
  }
}
