package io.millrace.process;

import io.millrace.client.BlockingQueueWorker;
import io.millrace.client.JobWorker;
import io.millrace.client.QueueRecord;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * A Java worker of {@link WorkersRun}, and the twin of {@code worker.mjs}. It does what the value
 * of each job says, notes that in its journal, and stops when its standard input ends.
 */
public final class WorkerProgram {
  static final int CRASHED = 42;

  private final JsonObject plan;
  private final PrintStream journal;
  private final Set<String> postponed = ConcurrentHashMap.newKeySet();

  private WorkerProgram(JsonObject plan) throws IOException {
    this.plan = plan;
    this.journal = new PrintStream(plan.getString("journal"), StandardCharsets.UTF_8);
  }

  /** The one argument is the plan that {@link WorkerFleet} has made. */
  public static void main(String[] arguments) throws Exception {
    new WorkerProgram(new JsonObject(arguments[0])).run();
  }

  private void run() throws Exception {
    Map<String, String> settings = new HashMap<>();
    plan.getJsonObject("options")
        .forEach(each -> settings.put(each.getKey(), each.getValue().toString()));
    settings.put("bootstrap.servers", plan.getString("servers"));
    settings.put("group.id", plan.getString("queue"));
    List<String> topics = List.of(plan.getString("queue"));
    CompletableFuture<?> stop =
        CompletableFuture.supplyAsync(new Scanner(System.in, StandardCharsets.UTF_8)::hasNext);
    if (plan.getBoolean("isHandler")) {
      JobWorker worker =
          JobWorker.start(
              settings,
              topics,
              plan.getInteger("concurrency"),
              job -> work(job, System.currentTimeMillis()));
      CompletableFuture<?> closed = stop.thenRun(worker::close);
      worker.await();
      closed.get();
      return;
    }
    try (BlockingQueueWorker worker = BlockingQueueWorker.open(settings)) {
      worker.subscribe(topics);
      while (!stop.isDone()) {
        workOff(worker.poll(Duration.ofMillis(200)));
      }
    }
  }

  private void workOff(List<QueueRecord> jobs) {
    long givenMs = System.currentTimeMillis();
    for (QueueRecord job : jobs) {
      try {
        if (work(job, givenMs)) {
          job.accept();
        }
      } catch (IOException e) {
        job.release(null, e.toString());
      }
    }
  }

  /** Returns false if it has answered for the job. */
  private boolean work(QueueRecord job, long givenMs) throws IOException {
    String id = job.valueText();
    note(job, "begin " + givenMs);
    String kind = isSet("cured") ? "quick" : id.split("-", -1)[0];
    if (isSet("slow")) {
      pass(job.lockMs() / 5);
    }
    if (kind.equals("crash") && plan.getBoolean("crashes")) {
      pass(300);
      note(job, "crashed");
      Runtime.getRuntime().halt(CRASHED);
    } else if (kind.equals("fail")
        || kind.equals("crash")
        || (kind.equals("flaky") && job.deliveryCount() == 1)) {
      note(job, "failed");
      throw new IOException("cannot do " + id);
    } else if (kind.equals("reject")) {
      note(job, "failed");
      job.reject("cannot do " + id);
      return false;
    } else if (kind.equals("block") || (kind.equals("postpone") && postponed.add(id))) {
      // Only JavaScript has an event loop that a job can block.
      note(job, "postponed");
      job.postpone(Duration.ofMillis(100));
      return false;
    } else if (kind.equals("hang") && job.deliveryCount() == 1) {
      pass(4L * job.lockMs());
    } else if (kind.equals("long")) {
      pass(job.lockMs() * (plan.getBoolean("isHandler") ? 3L : 1L) / 2);
    }
    pass(20);
    note(job, "done");
    return true;
  }

  private boolean isSet(String flag) {
    return Files.exists(Path.of(plan.getString("journal")).resolveSibling(flag));
  }

  private synchronized void note(QueueRecord job, String event) {
    journal.print(
        System.currentTimeMillis()
            + " "
            + job.valueText()
            + " "
            + job.deliveryCount()
            + " "
            + event
            + "\n");
    journal.flush();
  }

  /** Work of this duration, which no interrupt ends. */
  static void pass(long ms) {
    new CompletableFuture<Boolean>().completeOnTimeout(true, ms, TimeUnit.MILLISECONDS).join();
  }
}
