package io.millrace.cli.node;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataOptionTest {
  @Test
  void shouldRefuseEveryUserButTheOwner(@TempDir Path data) throws IOException {
    // given
    String owner = Files.getOwner(Files.createFile(data.resolve("manifest"))).getName();

    // when // then
    assertThatCode(() -> DataOption.requireOwner(data, owner)).doesNotThrowAnyException();
    assertThatThrownBy(() -> DataOption.requireOwner(data, "colleague"))
        .hasMessageContainingAll("sudo -u " + owner, "--ignore-owner");
  }
}
