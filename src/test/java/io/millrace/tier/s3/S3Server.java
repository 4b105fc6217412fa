package io.millrace.tier.s3;

import io.millrace.testing.Await;
import io.millrace.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A store with S3's API and one bucket on loopback: S3Proxy as a process, which Maven has copied to
 * {@code target}, or the server that a script has started on {@code -Dmillrace.s3.port}.
 */
public final class S3Server implements AutoCloseable {
  private static final Path JAR = Path.of("target", "s3proxy.jar");

  private final int port;
  private final Optional<Process> process;

  private S3Server(int port, Optional<Process> process) {
    this.port = port;
    this.process = process;
  }

  /** Returns once it accepts connections. */
  public static S3Server start(Path folder) throws IOException {
    Integer given = Integer.getInteger("millrace.s3.port");
    if (given != null) {
      return new S3Server(given, Optional.empty());
    } else if (!Files.exists(JAR)) {
      throw new IllegalStateException(JAR + " is missing: run 'mvn dependency:copy@s3proxy'");
    }
    int port = FreePorts.next();
    Files.createDirectories(folder.resolve("buckets").resolve(S3Account.BUCKET));
    Path properties =
        Files.write(
            folder.resolve("s3proxy.properties"),
            List.of(
                "s3proxy.endpoint=http://127.0.0.1:" + port,
                "s3proxy.authorization=aws-v4",
                "s3proxy.identity=" + S3Account.KEY,
                "s3proxy.credential=" + S3Account.SECRET,
                "jclouds.provider=filesystem",
                "jclouds.filesystem.basedir=" + folder.resolve("buckets").toAbsolutePath()));
    ProcessBuilder command =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-jar",
                JAR.toString(),
                "--properties",
                properties.toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("s3proxy.log").toFile());
    command.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    Process process = command.start();
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
    Await.until(
        () -> {
          if (!process.isAlive()) {
            throw new AssertionError(Files.readString(folder.resolve("s3proxy.log")));
          }
          new Socket(InetAddress.getByName("127.0.0.1"), port).close();
          return port;
        });
    return new S3Server(port, Optional.of(process));
  }

  public int port() {
    return port;
  }

  @Override
  public void close() {
    process.ifPresent(own -> own.destroyForcibly().onExit().join());
  }
}
