package io.millrace.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The launcher and {@code class-archive.sh}, mostly with a script in place of java. */
class ClassArchiveIT {
  /** Files in its home steer it. As a broker it runs until its input ends. */
  private static final String JAVA =
      """
      #!/usr/bin/env bash
      home=${0%/bin/java}
      case $* in
        -fullversion) echo "$(<"$home/version")" >&2 ;;
        *PrintFlagsFinal*) echo " size_t MaxHeapSize = $(<"$home/memory") {product}" ;;
        *--training-run*)
          echo "priority=$(ps -o nice= -p $$ | tr -d ' ') $(env | tr '\\n' ' ')" >>"$home/trainings"
          echo java/lang/Object >"${!#}/loaded" ;;
        *-Xshare:dump*)
          for word; do [[ $word != -XX:SharedArchiveFile=* ]] || echo "classes $$" >"${word#*=}"; done
          if [[ -e $home/full ]]; then echo 'No space left on device'; exit 1; fi
          if [[ -e $home/hangs ]]; then echo $$ >"$home/writer"; exec tail -f /dev/null; fi ;;
        *) echo "java $*"; read -r _ || : ;;
      esac
      """;

  private static final String THIS_PROCESS = Long.toString(ProcessHandle.current().pid());

  @TempDir private Path home;
  private Path installed;
  private Path cache;
  private final Map<String, String> variables = new HashMap<>();
  private final List<Process> processes = new ArrayList<>();

  @BeforeEach
  void install() throws IOException {
    installed = Files.createDirectory(home.resolve("my millrace")).toRealPath();
    cache = Files.createDirectory(home.resolve(".cache")).resolve("millrace");
    Path bin = Files.createDirectory(installed.resolve("bin"));
    Files.copy(Path.of("scripts/millrace"), bin.resolve("millrace"));
    Files.copy(Path.of("scripts/class-archive.sh"), bin.resolve("class-archive.sh"));
    Files.createDirectory(installed.resolve("conf"));
    Files.createFile(installed.resolve("conf/server.jvm.options"));
    Files.writeString(installed.resolve("millrace.jar"), "jar");
    Files.createDirectory(home.resolve("bin"));
    program("java", JAVA);
    program("sleep", "#!/bin/sh\n");
    program("df", "#!/bin/sh\necho; echo disk 0 0 $(cat \"$HOME/disk\")\n");
    program("free", "#!/bin/sh\necho Mem: 0 0 0 0 0 $(cat \"$HOME/available\")\n");
    Files.writeString(home.resolve("version"), "17.0.15");
    Files.writeString(home.resolve("available"), Long.toString(4L << 20));
    Files.writeString(home.resolve("memory"), Long.toString(4L << 30));
    Files.writeString(home.resolve("disk"), Long.toString(4L << 20));
    variables.put("PATH", home.resolve("bin") + ":" + System.getenv("PATH"));
    variables.put("HOME", home.toString());
  }

  @AfterEach
  void endProcesses() {
    processes.forEach(Process::destroy);
  }

  @Test
  void shouldMakeOneArchiveForBrokersThatStartTogether() throws Exception {
    // given
    variables.put("MILLRACE_CLUSTER_SEEDS", "production:7800");
    variables.put("JAVA_TOOL_OPTIONS", "-javaagent:monitor.jar");

    // when
    for (int broker = 0; broker < 3; broker++) {
      start("millrace", "serve");
    }
    Await.until("an archive", () -> files(installed).size() == 1 && !found().isEmpty());

    // then
    assertThat(trainings())
        .singleElement()
        .asString()
        .contains("priority=19")
        .doesNotContain("production", "javaagent");
    assertThat(run("millrace", "serve")).contains("-XX:SharedArchiveFile=" + found());
    assertThat(run("millrace", "topic", "list")).contains("-XX:SharedArchiveFile=" + found());
  }

  @ParameterizedTest
  @ValueSource(strings = {"jar", "older jar", "JDK", "truncated", "corrupt", "writable", "foreign"})
  void shouldReplaceAnArchiveThatCannotBeUsed(String change) throws Exception {
    // given
    run("class-archive.sh");
    Path archive = Path.of(found());
    Path jar = installed.resolve("millrace.jar");
    permit(archive, "rw-r--r--");

    // when
    switch (change) {
      case "jar" -> Files.writeString(jar, "a newer jar");
      case "older jar" -> Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
      case "JDK" -> Files.writeString(home.resolve("version"), "17.0.16");
      case "truncated" -> Files.writeString(archive, "");
      case "corrupt" -> Files.writeString(archive, Files.readString(archive).replace('c', 'b'));
      case "writable" -> permit(archive, "rw-rw-r--");
      default -> {
        assumeTrue(System.getProperty("user.name").equals("root"));
        Files.setAttribute(archive, "unix:uid", 4242);
      }
    }

    // then
    assertThat(run("millrace", "topic", "list")).startsWith("java ").doesNotContain("Shared");
    run("class-archive.sh", "--while", THIS_PROCESS);
    assertThat(found()).isNotEmpty().isNotEqualTo(archive.toString());
  }

  @Test
  void shouldKeepOnlyTheTwoNewestArchives() throws Exception {
    // given
    List<String> older =
        List.of("millrace.jsa", "millrace.classes-1-1.jsa", "millrace.classes-2-2.jsa");
    for (String name : older) {
      Files.setLastModifiedTime(
          Files.createFile(installed.resolve(name)),
          FileTime.fromMillis(older.indexOf(name) * 1_000L));
    }

    // when
    run("class-archive.sh", "--if-needed");
    run("class-archive.sh", "--if-needed");

    // then
    assertThat(trainings()).hasSize(1);
    assertThat(files(installed))
        .containsExactlyInAnyOrder(installed.resolve(older.get(2)), Path.of(found()));
  }

  @Test
  void shouldEndWithTheBrokerAndLeaveNothing() throws Exception {
    // given
    Files.createFile(home.resolve("hangs"));
    Process broker = start("millrace", "serve");
    ProcessHandle writer = awaitWriter();

    // when
    broker.destroyForcibly();

    // then
    Await.until("the end", () -> !writer.isAlive() && files(installed).isEmpty());
  }

  @Test
  void shouldRecoverFromAKillWhileTheArchiveIsWritten() throws Exception {
    // given
    Files.createFile(home.resolve("hangs"));
    Process maker = start("class-archive.sh", "--while", THIS_PROCESS);
    ProcessHandle writer = awaitWriter();

    // when
    maker.destroyForcibly().waitFor();
    writer.destroyForcibly();
    Files.delete(home.resolve("hangs"));

    // then
    assertThat(found()).isEmpty();
    run("class-archive.sh", "--while", THIS_PROCESS);
    assertThat(files(installed)).containsExactly(Path.of(found()));
  }

  @Test
  void shouldTryAgainOnlyADayAfterTheDiskWasFull() throws Exception {
    // given
    Path log = installed.resolve("millrace.jsa.log");
    Files.createFile(home.resolve("full"));
    assertThat(start("class-archive.sh", "--while", THIS_PROCESS).waitFor()).isOne();
    assertThat(files(installed)).containsExactly(log);
    assertThat(log).content().contains("No space left");
    Files.delete(home.resolve("full"));

    // when
    run("class-archive.sh", "--while", THIS_PROCESS);
    assertThat(trainings()).hasSize(1);
    Files.setLastModifiedTime(log, FileTime.fromMillis(0));
    run("class-archive.sh", "--while", THIS_PROCESS);

    // then
    assertThat(files(installed)).containsExactly(Path.of(found()));
  }

  @ParameterizedTest
  @CsvSource({"disk, 1000000", "available, 1000000", "memory, 1000000000"})
  void shouldLeaveScarceRoomToTheBroker(String what, String amount) throws Exception {
    // given
    Files.writeString(home.resolve(what), amount);

    // when
    run("class-archive.sh", "--while", THIS_PROCESS);

    // then
    assertThat(trainings()).isEmpty();
  }

  @Test
  void shouldUseTheCacheOnlyWhileNoOtherUserCanWriteToIt() throws Exception {
    // given
    permit(installed, "rwxrwxrwx");
    run("class-archive.sh");
    assertThat(files(cache)).containsExactly(Path.of(found()));

    // when
    permit(cache, "rwxrwxrwx");
    run("class-archive.sh", "--while", THIS_PROCESS);

    // then
    assertThat(found()).isEmpty();
    assertThat(trainings()).hasSize(1);
  }

  @Test
  void shouldStartWithoutAnyFolderForAnArchive() throws Exception {
    // given
    permit(installed, "rwxrwxrwx");
    variables.remove("HOME");

    // when
    Process explicit = start("class-archive.sh");

    // then
    assertThat(outputOf(explicit)).contains("cannot write to", "XDG_CACHE_HOME");
    assertThat(explicit.waitFor()).isOne();
    assertThat(run("class-archive.sh", "--while", THIS_PROCESS)).isEmpty();
    assertThat(run("millrace", "serve")).startsWith("java ").hasLineCount(1);
    assertThat(trainings()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "MILLRACE_CLASS_ARCHIVE, auto, serve, true, true",
    "MILLRACE_CLASS_ARCHIVE, auto, consume, false, true",
    "MILLRACE_CLASS_ARCHIVE, existing, serve, false, true",
    "MILLRACE_CLASS_ARCHIVE, off, serve, false, false",
    "MILLRACE_CLASS_ARCHIVE, no, serve, false, false",
    "MILLRACE_JAVA_OPTS, -Xshare:on, serve, false, false",
    "JAVA_TOOL_OPTIONS, -XX:ArchiveClassesAtExit=own.jsa, serve, false, false",
    "JDK_JAVA_OPTIONS, -XX:AOTCache=own.aot, serve, false, false"
  })
  void shouldFollowTheUser(
      String variable, String value, String command, boolean makes, boolean uses) throws Exception {
    // given: a broker without room, and a shell that prints what it runs
    Files.writeString(home.resolve("disk"), "0");
    variables.put(variable, value);
    variables.put("SHELLOPTS", "xtrace");

    // when
    String without = run("millrace", command);
    run("class-archive.sh");
    String with = run("millrace", command);

    // then
    assertThat(without.contains("--while")).as(without).isEqualTo(makes);
    assertThat(with.contains("-XX:SharedArchiveFile=")).as(with).isEqualTo(uses);
    assertThat(with).doesNotContain("--while");
  }

  @Test
  void shouldHoldTheClassesOfNodesAndCommands() throws Exception {
    // when
    String printed = runRealJava("-XX:+PrintSharedArchiveAndExit", "version");

    // then
    assertThat(
            List.of(
                "com.hazelcast.internal.cluster.impl.TcpIpJoiner",
                "io.millrace.verticle.replication.ReplicaFetcher",
                "io.millrace.verticle.replication.ReplicaFetchHandler",
                "io.millrace.endpoint.kafka.records.ProduceHandler",
                "io.millrace.endpoint.session.group.OffsetCommitter",
                "io.millrace.group.ConsumerGroupState$$Lambda",
                "io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder",
                "io.millrace.cli.records.ConsumeCommand"))
        .allMatch(printed::contains);
  }

  @Test
  void shouldPrintNothingOfAnArchiveThatTheJvmRejects() throws Exception {
    // when
    String printed = runRealJava("-XX:ObjectAlignmentInBytes=16", "version");

    // then
    assertThat(printed).matches("millrace .*\\n(commit .*\\n)?");
  }

  private static String runRealJava(String option, String command) throws Exception {
    assertThat(SharedClasses.options()).as("the archive is made").isNotEmpty();
    ProcessBuilder launcher = new ProcessBuilder("scripts/millrace", command);
    launcher.environment().put("MILLRACE_JAR", BrokerProcess.JAR.toString());
    launcher.environment().put("MILLRACE_JAVA_OPTS", option);
    return outputOf(launcher.redirectErrorStream(true).start());
  }

  private void program(String name, String text) throws IOException {
    permit(Files.writeString(home.resolve("bin").resolve(name), text), "rwxr-xr-x");
  }

  private static void permit(Path path, String permissions) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
  }

  private Process start(String script, String... words) throws IOException {
    List<String> command = new ArrayList<>(List.of("bash", installed + "/bin/" + script));
    command.addAll(List.of(words));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().clear();
    builder.environment().putAll(variables);
    Process process = builder.start();
    processes.add(process);
    return process;
  }

  private static String outputOf(Process process) throws IOException {
    process.getOutputStream().close();
    return new String(process.getInputStream().readAllBytes(), UTF_8);
  }

  private String run(String script, String... words) throws Exception {
    Process process = start(script, words);
    String output = outputOf(process);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }

  private String found() throws Exception {
    return run("class-archive.sh", "--find").strip();
  }

  private List<String> trainings() throws IOException {
    Path file = home.resolve("trainings");
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  private ProcessHandle awaitWriter() throws Exception {
    Path file = home.resolve("writer");
    Await.until("the writer", () -> Files.exists(file) && Files.size(file) > 0);
    return ProcessHandle.of(Long.parseLong(Files.readString(file).strip())).orElseThrow();
  }

  /** The archives in a folder, and whatever their making has left. */
  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> all = Files.list(folder)) {
      return all.filter(file -> file.getFileName().toString().contains(".jsa")).toList();
    }
  }
}
