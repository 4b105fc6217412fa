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

/** The launcher as the archive has it, with a java that ends at once. */
class LauncherIT {
  @TempDir private Path home;

  private String errorsOf(String... words) throws Exception {
    List<String> command =
        new ArrayList<>(List.of("bash", home.resolve("bin/millrace").toString()));
    command.addAll(List.of(words));
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().put("JAVA_HOME", home.toString());
    builder.environment().remove("MILLRACE_JAR");
    Process launcher = builder.start();
    String errors = new String(launcher.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(launcher.waitFor()).as(errors).isZero();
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
    assertThat(errorsOf("serve")).isEmpty();

    // when
    Files.writeString(settings, "http.port: 8081\n", StandardOpenOption.APPEND);

    // then
    assertThat(errorsOf("serve")).contains("conf/server.yaml are not read; add --config");
    assertThat(errorsOf("serve", "--config", settings.toString())).isEmpty();
    assertThat(errorsOf("topic", "list")).isEmpty();
  }
}
