package io.millrace.cli.bench;

import io.vertx.core.json.JsonObject;
import java.io.PrintWriter;
import org.HdrHistogram.Histogram;

/**
 * The result of {@code bench fanout}.
 *
 * @param lost deliveries that did not come, those of the warm-up included
 * @param repeated deliveries that came again or too late
 * @param stray deliveries to a consumer that had asked for another key
 * @param sendSeconds from the first message that counts until the last was sent
 * @param seconds from the first message that counts until the last delivery
 * @param clientCpuSeconds what this process used meanwhile
 */
record FanoutResult(
    int consumers,
    long messages,
    long delivered,
    long lost,
    long repeated,
    long stray,
    double sendSeconds,
    double seconds,
    Histogram latencyUs,
    BrokerCost broker,
    double clientCpuSeconds) {
  private static final double MEGA = 1e6;

  /**
   * The result of a run whose readers are closed.
   *
   * @param wanted the deliveries that the messages should have made
   */
  static FanoutResult of(
      FanoutReaders readers,
      int consumers,
      long messages,
      long wanted,
      long startedNanos,
      double sendSeconds,
      BrokerCost broker,
      double clientCpuSeconds) {
    long delivered = readers.delivered();
    return new FanoutResult(
        consumers,
        messages,
        delivered,
        Math.max(wanted - delivered, readers.missed()),
        readers.repeated(),
        readers.stray(),
        sendSeconds,
        (readers.lastNanos(startedNanos) - startedNanos) / 1e9,
        readers.latencyUs(),
        broker,
        clientCpuSeconds);
  }

  /** Whether every consumer got each of its messages once, and no others. */
  boolean isComplete() {
    return lost == 0 && repeated == 0 && stray == 0;
  }

  void print(PrintWriter out, boolean asJson) {
    if (asJson) {
      out.println(json().encode());
    } else {
      printText(out);
    }
  }

  private void printText(PrintWriter out) {
    out.printf(
        "%,d messages (%,.0f/s) to %,d consumers: %,d deliveries in %.2f s, %,.0f/s%n",
        messages, messages / sendSeconds, consumers, delivered, seconds, delivered / seconds);
    out.printf(
        "lost %,d, repeated %,d%s%n",
        lost, repeated, stray == 0 ? "" : ", stray %,d".formatted(stray));
    BenchResult.printLatency(latencyUs, out);
    if (broker.measured()) {
      out.printf(
          "broker: %.2f CPU s, %.2f CPU s per million deliveries, %d MB resident%n",
          broker.cpuSeconds(), perMillion(broker.cpuSeconds()), broker.residentBytes() / 1_000_000);
    }
    out.printf(
        "this process: %.2f CPU s, %.2f CPU s per million deliveries%n",
        clientCpuSeconds, perMillion(clientCpuSeconds));
  }

  private double perMillion(double cpuSeconds) {
    return delivered == 0 ? 0 : cpuSeconds / (delivered / MEGA);
  }

  private JsonObject json() {
    JsonObject json =
        new JsonObject()
            .put("consumers", consumers)
            .put("messages", messages)
            .put("deliveries", delivered)
            .put("lost", lost)
            .put("repeated", repeated)
            .put("stray", stray)
            .put("seconds", seconds)
            .put("messagesPerSecond", messages / sendSeconds)
            .put("deliveriesPerSecond", seconds == 0 ? 0 : delivered / seconds)
            .put("latencyMs", BenchResult.latencyMs(latencyUs))
            .put("clientCpuSeconds", clientCpuSeconds);
    if (broker.measured()) {
      json.put("brokerCpuSeconds", broker.cpuSeconds())
          .put("brokerCpuSecondsPerMillion", perMillion(broker.cpuSeconds()))
          .put("brokerResidentBytes", broker.residentBytes());
    }
    return json;
  }
}
