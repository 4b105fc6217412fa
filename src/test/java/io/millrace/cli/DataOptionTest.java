package io.millrace.cli;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.Test;
import java.nio.file.Path;
import java.nio.file.Files;
import java.io.IOException;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
