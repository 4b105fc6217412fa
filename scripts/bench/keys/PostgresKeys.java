import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The case of key-history.sh for PostgreSQL, by its fastest ways: COPY, and a prepared statement.
 */
record PostgresKeys(KeyBench bench) {
  private static final String QUERY =
      "SELECT id, value FROM events WHERE key = %s ORDER BY id DESC LIMIT 50";

  public static void main(String[] arguments) throws Exception {
    PostgresKeys postgres = new PostgresKeys(KeyBench.of(arguments));
    postgres.bench.load("postgres", postgres::load);
    postgres.read();
  }

  private void load() throws Exception {
    sql("CREATE TABLE events (id bigint, key text, value text); CREATE INDEX ON events (key, id)");
    Process copy = start("psql", "-c", "COPY events FROM STDIN");
    int[] id = {0};
    try (Writer rows = copy.outputWriter()) {
      KeyBench.forEachRecord(
          bench.records(),
          bench.keys(),
          key -> rows.write(id[0]++ + "\t" + KeyBench.key(key) + "\t" + KeyBench.VALUE + "\n"));
    }
    finish(copy);
  }

  private void read() throws Exception {
    sql("VACUUM ANALYZE events");
    sql("CHECKPOINT");
    KeyBench.require(
        sql(QUERY.formatted("'" + KeyBench.key(17) + "'")).lines().count(),
        KeyBench.RECORDS_PER_KEY);
    Path script =
        Files.writeString(
            bench.folder().resolve("read.sql"),
            "\\set owner random(0, %d)\n\\set part random(0, 9)\n%s;\n"
                .formatted(
                    bench.keys() / 10 - 1, QUERY.formatted("'user-' || :owner || '/' || :part")));
    String[] pgbench = {
      "pgbench", "-n", "-M", "prepared", "-T", "" + bench.seconds(), "-f", script.toString()
    };
    finish(start(pgbench));
    double cpu = bench.cpuSeconds();
    String output = finish(start(pgbench));
    long reads = Long.parseLong(output.replaceFirst("(?s).*actually processed: (\\d+).*", "$1"));
    KeyBench.report(
        "postgres",
        (bench.cpuSeconds() - cpu) * 1e3 / reads,
        Double.parseDouble(output.replaceFirst("(?s).*latency average = (\\S+).*", "$1")),
        reads);
  }

  private String sql(String statement) throws Exception {
    return finish(start("psql", "-At", "-c", statement));
  }

  private Process start(String... command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    builder
        .environment()
        .putAll(
            Map.of(
                "PGHOST",
                "127.0.0.1",
                "PGPORT",
                "" + bench.port(),
                "PGUSER",
                "bench",
                "PGDATABASE",
                "postgres"));
    return builder.start();
  }

  private static String finish(Process client) throws Exception {
    String output = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    KeyBench.require(client.waitFor(), 0);
    Thread.sleep(300); // Its backend ends, and the server takes over that CPU time.
    return output;
  }
}
