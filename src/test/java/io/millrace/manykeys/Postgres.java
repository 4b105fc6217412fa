package io.millrace.manykeys;

import io.millrace.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** The event table in the PostgreSQL that the environment names, and its loads by pgbench. */
record Postgres(Path folder, int keys) {
  private static final String KEY = Workload.KEY_IN_SQL.formatted(":number");

  /** Fills the table, unless an earlier run has. The index is built afterwards, which is faster. */
  void fill() throws IOException, InterruptedException {
    if (!sql("SELECT to_regclass('versions')").isBlank()) {
      return;
    }
    sql("DROP TABLE IF EXISTS events");
    sql(
        "CREATE TABLE events AS SELECT %s AS key, 0 AS version, '%s'::text AS value FROM generate_series(0, %s) AS n"
            .formatted(Workload.KEY_IN_SQL.formatted("n"), Workload.VALUE, keys - 1));
    sql("CREATE UNIQUE INDEX versions ON events (key, version)");
    sql("VACUUM ANALYZE events");
    sql("CHECKPOINT");
  }

  /** Inserts a second. Each run has a version of its own, since pgbench remembers none. */
  double appendRate(int seconds) throws IOException, InterruptedException {
    String script =
        """
        \\set number CASE WHEN random(0, 1) = 0 THEN random(0, %s) ELSE random(%s, 2000000000) END
        INSERT INTO events VALUES (%s, %s, '%s') ON CONFLICT DO NOTHING;
        """
            .formatted(
                keys - 1,
                keys,
                KEY,
                ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE),
                Workload.VALUE);
    return bench(script, Workload.WRITERS, seconds);
  }

  double lookupMs(int seconds) throws IOException, InterruptedException {
    String script =
        """
        \\set number random(0, %s)
        SELECT version, value FROM events WHERE key = %s ORDER BY version DESC LIMIT 1 \\gset
        """
            .formatted(keys - 1, KEY);
    return 1_000 / bench(script, 1, seconds);
  }

  /** Returns the transactions a second. */
  private double bench(String script, int clients, int seconds)
      throws IOException, InterruptedException {
    Path file = Files.writeString(folder.resolve("load.sql"), script);
    String output =
        run(
            "pgbench",
            "-n",
            "-M",
            "prepared",
            "-c",
            "" + clients,
            "-T",
            "" + seconds,
            "-f",
            "" + file);
    return Double.parseDouble(output.replaceFirst("(?s).*tps = (\\S+).*", "$1"));
  }

  private static String sql(String statement) throws IOException, InterruptedException {
    return run("psql", "-Atq", "-c", statement);
  }

  private static String run(String... command) throws IOException, InterruptedException {
    return Programs.output(Duration.ofDays(1), command);
  }
}
