package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher as the archive has it, with a java that ends at once. */
class LauncherIT {
  @TempDir private Path home;

  private String errorsOf(String... words) throws Exception {
    return errorsOf(0, words);
  }

  private String errorsOf(int exitCode, String... words) throws Exception {
    List<String> command =
        new ArrayList<>(List.of("bash", home.resolve("bin/millrace").toString()));
    command.addAll(List.of(words));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("JAVA_HOME", home.toString());
    builder.environment().remove("MILLRACE_JAR");
    Process launcher = builder.start();
    String errors = new String(launcher.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(launcher.waitFor()).as(errors).isEqualTo(exitCode);
    return errors;
  }

  @Test
  void shouldWarnOfEditedSettingsThatAreNotRead() throws Exception {
    // given
    Path bin = Files.createDirectory(home.resolve("bin"));
    Files.copy(Path.of("scripts/millrace"), bin.resolve("millrace"));
    assertThat(Files.writeString(bin.resolve("java"), "#!/bin/sh\n").toFile().setExecutable(true))
        .isTrue();
    Files.createFile(home.resolve("millrace.jar"));
    Path settings = Files.createDirectory(home.resolve("conf")).resolve("server.yaml");
    Files.copy(Path.of("conf/server.yaml"), settings);
    Files.copy(Path.of("conf/server.jvm.options"), settings.resolveSibling("server.jvm.options"));
    assertThat(errorsOf("serve")).isEmpty();

    // when
    Files.writeString(settings, "http.port: 8081\n", StandardOpenOption.APPEND);

    // then
    assertThat(errorsOf("serve")).contains("conf/server.yaml are not read; add --config");
    assertThat(errorsOf("serve", "--config", settings.toString())).isEmpty();
    assertThat(errorsOf("serve", "-c", settings.toString())).isEmpty();
    assertThat(errorsOf("topic", "list")).isEmpty();
  }

  @Test
  void shouldFindItsJarWhenCdpathIsExported() throws Exception {
    // given
    Path bin = Files.createDirectory(home.resolve("bin"));
    Files.copy(Path.of("scripts/millrace"), bin.resolve("millrace"));
    Path java = Files.writeString(bin.resolve("java"), "#!/bin/sh\necho \"$@\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Path jar = Files.createFile(home.resolve("millrace.jar")).toRealPath();
    ProcessBuilder launcher =
        new ProcessBuilder("bash", "bin/millrace", "version").directory(home.toFile());
    launcher.environment().put("JAVA_HOME", home.toString());
    launcher.environment().put("CDPATH", ".");
    launcher.environment().remove("MILLRACE_JAR");

    // when
    byte[] printed = launcher.redirectErrorStream(true).start().getInputStream().readAllBytes();

    // then
    assertThat(printed).asString(StandardCharsets.UTF_8).contains("-jar " + jar + " version");
  }

  @ParameterizedTest
  @CsvSource({"1.8.0_402, true", "17.0.15, true", "24, true", "25.0.3, false", "170, false"})
  void shouldRefuseOnlyAnOlderJava(String version, boolean isRefused) throws Exception {
    // given
    Path bin = Files.createDirectory(home.resolve("bin"));
    Files.copy(Path.of("scripts/millrace"), bin.resolve("millrace"));
    Path java = Files.writeString(bin.resolve("java"), "#!/bin/sh\necho \"$@\" >&2\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Files.createFile(home.resolve("millrace.jar"));
    Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");

    // when
    String errors = errorsOf(isRefused ? 1 : 0, "serve");

    // then
    assertThat(errors.contains("is older than Java 25")).as(errors).isEqualTo(isRefused);
    assertThat(errors.contains("-jar")).as(errors).isNotEqualTo(isRefused);
  }

  @ParameterizedTest
  @CsvSource({
    "-Xmx256m, '', Serial",
    "-Xmx256m, -Xmx8g -XX:ActiveProcessorCount=1, G1",
    "-XX:MaxRAMPercentage=25, -XX:MaxRAM=2g, Serial",
    "-XX:MaxRAMPercentage=25 # -XX:+UseSerialGC, -XX:MaxRAM=4g, G1",
    "-XX:+UseParallelGC, -Xmx8g, Parallel",
    "-Xmx8g, @own.options, Parallel",
    "-XX:VMOptionsFile=own.options, -Xmx8g, Parallel",
    "-Xmx256m, -XX:+UseG1GC, G1"
  })
  void shouldChooseTheCollectorByTheHeap(String inFile, String inVariable, String collector)
      throws Exception {
    // given: the real java, which ends at -version
    Path script = Files.createDirectory(home.resolve("bin")).resolve("millrace");
    Files.copy(Path.of("scripts/millrace"), script);
    Files.writeString(
        Files.createDirectory(home.resolve("conf")).resolve("server.jvm.options"),
        inFile + System.lineSeparator());
    Files.writeString(home.resolve("own.options"), "-XX:-UseSerialGC\r\n-XX:+UseParallelGC\r\n");
    ProcessBuilder launcher =
        new ProcessBuilder("bash", script.toString(), "serve").directory(home.toFile());
    launcher.environment().put("JAVA_HOME", System.getProperty("java.home"));
    launcher.environment().put("MILLRACE_JAR", BrokerProcess.JAR.toAbsolutePath().toString());
    launcher.environment().put("MILLRACE_JAVA_OPTS", inVariable + " -Xlog:gc -version");

    // when
    byte[] printed = launcher.redirectErrorStream(true).start().getInputStream().readAllBytes();

    // then
    assertThat(printed).asString(StandardCharsets.UTF_8).contains("Using " + collector);
  }
}
