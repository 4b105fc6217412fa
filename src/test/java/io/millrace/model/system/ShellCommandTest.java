package io.millrace.model.system;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ShellCommandTest {
  @Test
  void shouldLeavePlainNamesAsTheyAre() {
    // when // then
    assertThat(ShellCommand.of("millrace group describe", "orders-2.eu"))
        .isEqualTo("millrace group describe orders-2.eu");
  }

  @Test
  void shouldQuoteWhatAShellWouldActOn() {
    // when // then
    assertThat(ShellCommand.of("x", "a b", "$(reboot)", "it's", ""))
        .isEqualTo("x 'a b' '$(reboot)' 'it'\\''s' ''");
  }

  @Test
  void shouldShowCharactersThatCannotBeSeen() {
    // when // then
    assertThat(ShellCommand.quoted("a\n'\\\u202eb"))
        .isEqualTo("$'a\\U0000000a\\'\\\\\\U0000202eb'");
  }

  @Test
  void shouldNotTakeANameForAnOption() {
    // when // then
    assertThat(ShellCommand.of("millrace group describe", "--help"))
        .isEqualTo("millrace group describe -- '--help'");
  }
}
