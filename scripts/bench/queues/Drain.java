import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Lets workers drain a backlog at several servers in turn, and prints their rates and CPU times.
 *
 * <p>Arguments: WORKERS,... WARM_UP_ROUNDS ROUNDS NAME,ADDRESS,PID,RECORDS ... The server named
 * nats is asked in its own protocol, the others in Kafka's. The last is compared with the others.
 */
final class Drain {
  private static final long LIMIT_SECONDS = 300;

  private record Server(String name, String address, long pid, int records) {
    static Server parse(String text) {
      String[] parts = text.split(",");
      return new Server(parts[0], parts[1], Long.parseLong(parts[2]), Integer.parseInt(parts[3]));
    }

    long cpuNanos() {
      return ProcessHandle.of(pid).orElseThrow().info().totalCpuDuration().orElseThrow().toNanos();
    }
  }

  /** @param cpuSeconds of the server, for a million records */
  private record Result(double rate, double cpuSeconds) {}

  private Drain() {}

  public static void main(String[] args) throws Exception {
    List<Server> servers = List.of(args).subList(3, args.length).stream().map(Server::parse).toList();
    System.out.println("| workers | server | records/s | CPU s per million | rate of the last | CPU of the last |");
    System.out.println("|--:|---|--:|--:|--:|--:|");
    for (String count : args[0].split(",")) {
      List<List<Result>> rounds =
          run(servers, Integer.parseInt(count), Integer.parseInt(args[1]), Integer.parseInt(args[2]));
      for (int i = 0; i < servers.size(); i++) {
        print(count, servers.get(i), i, rounds);
      }
    }
  }

  private static List<List<Result>> run(List<Server> servers, int workers, int warmUp, int rounds)
      throws Exception {
    List<Workers> queues = new ArrayList<>();
    for (Server server : servers) {
      String name = "jobs" + workers;
      queues.add(
          server.name().equals("nats")
              ? new NatsWorkers(server.address(), name, workers)
              : new ShareWorkers(server.address(), name, workers));
    }
    List<List<Result>> results = new ArrayList<>();
    for (int round = 0; round < warmUp + rounds; round++) {
      Result[] ofRound = new Result[servers.size()];
      for (int turn = 0; turn < servers.size(); turn++) {
        int i = (round + turn) % servers.size();
        ofRound[i] = drain(servers.get(i), queues.get(i));
      }
      results.add(List.of(ofRound));
    }
    for (Workers queue : queues) {
      queue.close();
    }
    return results.subList(warmUp, results.size());
  }

  private static Result drain(Server server, Workers workers) throws Exception {
    workers.fill(server.records());
    long cpuNanos = server.cpuNanos();
    long nanos = System.nanoTime();
    workers.drain(server.records(), TimeUnit.SECONDS.toMillis(LIMIT_SECONDS));
    return new Result(
        server.records() * 1e9 / (System.nanoTime() - nanos),
        (server.cpuNanos() - cpuNanos) / 1e3 / server.records());
  }

  private static void print(String workers, Server server, int i, List<List<Result>> rounds) {
    int last = rounds.get(0).size() - 1;
    System.out.printf(
        "| %s | %s | %s | %s | %s | %s |%n",
        workers,
        server.name(),
        spread("%,.0f", rounds.stream().map(all -> all.get(i).rate()).toList()),
        spread("%.2f", rounds.stream().map(all -> all.get(i).cpuSeconds()).toList()),
        spread("%.2f", rounds.stream().map(all -> all.get(last).rate() / all.get(i).rate()).toList()),
        spread(
            "%.2f",
            rounds.stream().map(all -> all.get(last).cpuSeconds() / all.get(i).cpuSeconds()).toList()));
  }

  /** The median, with the least and the most. */
  private static String spread(String format, List<Double> values) {
    List<Double> sorted = values.stream().sorted().toList();
    return String.format(
        Locale.ROOT,
        format + " (" + format + "-" + format + ")",
        sorted.get(sorted.size() / 2),
        sorted.get(0),
        sorted.get(sorted.size() - 1));
  }
}
