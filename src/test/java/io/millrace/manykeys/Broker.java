package io.millrace.manykeys;

import io.millrace.testing.Programs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A broker that the launcher starts with its default heap, on three ports from a first one. */
final class Broker implements AutoCloseable {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(10);
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private final ProcessBuilder command;
  private final int port;
  private Process process;

  Broker(String launcher, String jar, Path data, int port) throws IOException {
    this.port = port;
    this.command =
        Programs.logged(
            Path.of(data + ".log"),
            List.of(
                launcher,
                "serve",
                "--data=" + data,
                "--set=tcp.port=" + port,
                "--set=http.port=" + (port + 1),
                "--set=kafka.port=" + (port + 2)));
    command.environment().put("MILLRACE_JAR", jar);
    start();
  }

  void start() throws IOException {
    process = command.start();
  }

  String tcpAddress() {
    return "127.0.0.1:" + port;
  }

  /** Repeats a request until it succeeds; returns the body of the response. */
  String await(String method, String path, String json) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (port + 1) + path));
    if (!json.isEmpty()) {
      request.header("Content-Type", "application/json");
      request.method(method, HttpRequest.BodyPublishers.ofString(json));
    }
    return until(
        () -> {
          HttpResponse<String> answer =
              HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
          if (answer.statusCode() >= 500) {
            throw new IOException(answer.body());
          } else if (answer.statusCode() >= 300) {
            throw new IllegalStateException(answer.body());
          }
          return answer.body();
        });
  }

  private String until(Callable<String> attempt) throws Exception {
    for (long began = System.nanoTime(); ; LockSupport.parkNanos(POLL_NANOS)) {
      try {
        return attempt.call();
      } catch (IOException e) {
        if (!process.isAlive() || System.nanoTime() - began > PATIENCE_NANOS) {
          throw e;
        }
      }
    }
  }

  /** The CPU time of its threads, without those of the JIT compilers. */
  long cpuNanos() throws IOException {
    long nanos = 0;
    try (DirectoryStream<Path> threads =
        Files.newDirectoryStream(Path.of("/proc/" + process.pid() + "/task"))) {
      for (Path thread : threads) {
        try {
          if (!Files.readString(thread.resolve("comm")).matches("(?s)C[12] Compiler.*")) {
            nanos +=
                Long.parseLong(Files.readString(thread.resolve("schedstat")).split(" ", -1)[0]);
          }
        } catch (NoSuchFileException ended) {
          continue;
        }
      }
    }
    return nanos;
  }

  void kill() {
    process.destroyForcibly().onExit().join();
  }

  @Override
  public void close() {
    kill();
  }
}
