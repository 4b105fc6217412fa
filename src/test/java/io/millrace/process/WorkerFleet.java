package io.millrace.process;

import io.millrace.testing.Await;
import io.millrace.testing.Programs;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** The worker processes of one queue of {@link WorkersRun}. One that ends is replaced. */
final class WorkerFleet implements AutoCloseable {
  /** The clients and their forms. */
  enum Form {
    JAVA_HANDLER,
    JAVA_POLL,
    JAVASCRIPT_HANDLER,
    JAVASCRIPT_LOOP;

    boolean isJava() {
      return this == JAVA_HANDLER || this == JAVA_POLL;
    }

    boolean isHandler() {
      return this == JAVA_HANDLER || this == JAVASCRIPT_HANDLER;
    }
  }

  private static final class Member {
    private final Form form;
    private final String name;
    private final Process process;
    private boolean isAskedToEnd;
    private long pausedMs;
    private long resumeMs;

    Member(Form form, String name, Process process) {
      this.form = form;
      this.name = name;
      this.process = process;
    }
  }

  private final Path folder;
  private final WorkerHistory history;
  private final JsonObject addresses;
  private final Random random;
  private final List<Member> members = new ArrayList<>();
  private int started;

  WorkerFleet(Path run, WorkerHistory history, JsonObject addresses, Random random)
      throws IOException {
    this.folder = Files.createDirectories(run.resolve(history.queue().name()));
    this.history = history;
    this.addresses = addresses;
    this.random = random;
  }

  WorkerHistory history() {
    return history;
  }

  String queue() {
    return history.queue().name();
  }

  /** A file whose presence changes what the workers do. */
  Path flag(String name) {
    return folder.resolve(name);
  }

  void add(Form... forms) throws IOException {
    for (Form form : forms) {
      members.add(start(form));
    }
  }

  private Member start(Form form) throws IOException {
    String name = form + "." + ++started;
    boolean hasDefaults = history.queue().hasDefaults();
    JsonObject plan =
        addresses
            .copy()
            .put("queue", queue())
            .put("journal", Files.createFile(folder.resolve(name + ".journal")).toString())
            .put("isHandler", form.isHandler())
            // The locks of a handler outlast its crash, and five of the default length outlast the
            // run.
            .put("crashes", !(hasDefaults && form.isHandler()))
            .put("breaks", random.nextInt(4) > 0)
            .put("concurrency", hasDefaults ? 1 : random.nextInt(2, 9))
            .put("options", hasDefaults ? new JsonObject() : randomOptions(form));
    List<String> command = new ArrayList<>();
    if (form.isJava()) {
      command.addAll(Programs.java());
      command.addAll(
          List.of(
              "-Xmx64m",
              "-cp",
              System.getProperty("java.class.path"),
              WorkerProgram.class.getName()));
    } else {
      command.addAll(List.of("node", "src/test/resources/javascript/worker.mjs"));
    }
    command.add(plan.encode());
    Path log = Files.writeString(folder.resolve(name + ".log"), plan + "\n");
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    return new Member(
        form, name, builder.redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile())).start());
  }

  private JsonObject randomOptions(Form form) {
    int timeoutMs = history.queue().jobTimeoutMs();
    int backoffMs = random.nextInt(3) * 100;
    int held = random.nextInt(1, 12);
    return switch (form) {
      case JAVA_HANDLER ->
          JsonObject.of(
              "job.timeout.ms", timeoutMs, "job.backoff.ms", backoffMs, "job.backoff.max.ms", 500);
      case JAVA_POLL ->
          JsonObject.of("max.locked.records", held, "max.poll.records", random.nextInt(1, 12));
      case JAVASCRIPT_HANDLER ->
          JsonObject.of("jobTimeoutMs", timeoutMs, "backoffMs", backoffMs, "backoffMaxMs", 500);
      case JAVASCRIPT_LOOP -> JsonObject.of("creditRecords", held);
    };
  }

  /** Resumes the workers whose pause is over, and replaces those that have ended. */
  void tend() throws IOException, InterruptedException {
    for (int at = 0; at < members.size(); at++) {
      Member member = members.get(at);
      if (!member.process.isAlive()) {
        onEnded(member);
        members.set(at, start(member.form));
      } else if (member.pausedMs > 0 && System.currentTimeMillis() >= member.resumeMs) {
        resume(member);
      }
    }
  }

  private void resume(Member member) throws IOException, InterruptedException {
    signal(member, "CONT");
    history.onStalled(member.name, member.pausedMs, System.currentTimeMillis());
    member.pausedMs = 0;
  }

  private void onEnded(Member member) throws IOException {
    int code = member.process.exitValue();
    if (code != WorkerProgram.CRASHED && !(member.isAskedToEnd && (code == 0 || code == 137))) {
      throw new AssertionError("%s of %s has ended with %s".formatted(member.name, queue(), code));
    }
    history.read(
        member.name,
        member.form.isHandler(),
        Files.readAllLines(folder.resolve(member.name + ".journal")));
  }

  /** Asks a worker to stop, as a deployment does. */
  void redeploy(int at) throws IOException {
    members.get(at).isAskedToEnd = true;
    members.get(at).process.getOutputStream().close();
  }

  /** Redeploys, pauses or kills a worker. */
  void disturb() throws IOException, InterruptedException {
    int at = random.nextInt(members.size());
    int choice = random.nextInt(4);
    int pauseMs = random.nextInt(500, 8_000);
    Member member = members.get(at);
    if (member.pausedMs > 0) {
      resume(member);
    } else if (choice == 0) {
      member.isAskedToEnd = true;
      history.onKilled(member.name, System.currentTimeMillis());
      member.process.destroyForcibly().waitFor();
    } else if (choice == 1) {
      member.pausedMs = System.currentTimeMillis();
      member.resumeMs = member.pausedMs + pauseMs;
      signal(member, "STOP");
    } else {
      redeploy(at);
    }
  }

  private static void signal(Member member, String name) throws IOException, InterruptedException {
    int code =
        new ProcessBuilder("bash", "-c", "kill -" + name + " " + member.process.pid())
            .start()
            .waitFor();
    if (code != 0 && !member.process.waitFor(5, TimeUnit.SECONDS)) {
      throw new IOException("cannot send " + name + " to " + member.name);
    }
  }

  /** Stops all workers, which completes the history. */
  void stop() throws IOException, InterruptedException {
    for (int at = 0; at < members.size(); at++) {
      if (members.get(at).pausedMs > 0) {
        resume(members.get(at));
      }
      redeploy(at);
    }
    for (Member member : members) {
      if (!member.process.waitFor(Await.LIMIT.toSeconds(), TimeUnit.SECONDS)) {
        throw new AssertionError("%s of %s does not stop".formatted(member.name, queue()));
      }
      onEnded(member);
    }
  }

  @Override
  public void close() {
    members.forEach(member -> member.process.destroyForcibly());
  }
}
