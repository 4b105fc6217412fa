import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * The case of key-history.sh for NATS JetStream, in its text protocol. A read creates a consumer in
 * memory for the key's subject, without acknowledgements, and deletes it without waiting.
 */
record NatsKeys(BufferedReader in, Writer out) {
  private static final int UNACKNOWLEDGED = 1_000;
  private static final String CONSUMER =
      """
      {"stream_name":"events","config":{"name":"%s","deliver_subject":"to.records","filter_subject":"%s",\
      "deliver_policy":"all","ack_policy":"none","mem_storage":true}}""";

  public static void main(String[] arguments) throws Exception {
    KeyBench bench = KeyBench.of(arguments);
    try (Socket socket = new Socket("127.0.0.1", bench.port())) {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(120_000);
      NatsKeys nats =
          new NatsKeys(
              new BufferedReader(
                  new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8)),
              new BufferedWriter(
                  new OutputStreamWriter(socket.getOutputStream(), StandardCharsets.UTF_8)));
      nats.out.write("CONNECT {\"verbose\":false}\r\nSUB to.reply 1\r\nSUB to.records 2\r\n");
      bench.load("nats", () -> nats.load(bench));
      bench.measure("nats", bench.keys(), bench.seconds(), 0, nats::read);
    }
  }

  private void load(KeyBench bench) throws Exception {
    publish(
        "$JS.API.STREAM.CREATE.events to.reply",
        "{\"name\":\"events\",\"subjects\":[\"e.*\"],\"storage\":\"file\"}");
    receive();
    int[] sent = {0};
    KeyBench.forEachRecord(
        bench.records(),
        bench.keys(),
        key -> {
          boolean waits = ++sent[0] % UNACKNOWLEDGED == 0;
          publish("e." + KeyBench.key(key) + (waits ? " to.reply" : ""), KeyBench.VALUE);
          if (waits) {
            KeyBench.require(Long.parseLong(receive().replaceAll("\\D", "")), sent[0]);
          }
        });
  }

  private void read(int key) throws IOException {
    String name = "c" + System.nanoTime();
    String subject = "e." + KeyBench.key(key);
    publish(
        "$JS.API.CONSUMER.CREATE.events." + name + "." + subject + " to.reply",
        CONSUMER.formatted(name, subject));
    for (int found = 0; found < KeyBench.RECORDS_PER_KEY; ) {
      found += receive().equals(KeyBench.VALUE) ? 1 : 0;
    }
    publish("$JS.API.CONSUMER.DELETE.events." + name + " to.reply", "");
  }

  private void publish(String subjects, String body) throws IOException {
    out.write("PUB " + subjects + " " + body.length() + "\r\n" + body + "\r\n");
  }

  /** The body of the next message, which has one line. */
  private String receive() throws IOException {
    while (true) {
      out.flush();
      String head = in.readLine();
      String body = head != null && head.startsWith("MSG") ? in.readLine() : "";
      if (head == null || head.startsWith("-ERR") || body.contains("\"error\"")) {
        throw new IOException(head + " " + body);
      } else if (!body.isEmpty()) {
        return body;
      } else if (head.equals("PING")) {
        out.write("PONG\r\n");
      }
    }
  }
}
