package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import javax.management.JMException;
import org.junit.jupiter.api.Test;

class CompilerDirectivesTest {
  @Test
  void shouldBeAcceptedByThisJvm() throws JMException {
    // when
    CompilerDirectives.add();
    String directives = CompilerDirectives.command("compilerDirectivesPrint");
    CompilerDirectives.command("compilerDirectivesClear");

    // then
    assertThat(directives)
        .contains(
            "jdk/internal/loader/", "Exclude:true", "-java/util/stream/", "LambdaMetafactory");
  }
}
