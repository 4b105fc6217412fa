package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

class MangledArgumentsTest {
  private static ParseResult parse(String line) {
    return TerminalRun.commandLine(line.split(" ")).parseArgs(line.split(" "));
  }

  private static boolean refuses(Runnable check) {
    return catchThrowableOfType(ParameterException.class, check::run) != null;
  }

  @ParameterizedTest
  @CsvSource({
    "acl add '*' read t --deny, true, true",
    "acl add ann read group:'a*', true, true",
    "quota set --user='*' producer_byte_rate=1, true, true",
    "user create 'ann', true, true",
    "produce t --key 'a', true, false",
    "acl add o'brien read t, false, false",
    "acl remove '*' read t --deny, false, false"
  })
  void shouldRefuseSingleQuotes(String line, boolean onWindows, boolean elsewhere) {
    // given
    ParseResult parsed = parse(line);

    // when // then
    assertThat(refuses(() -> MangledArguments.refuseQuotes(parsed, true))).isEqualTo(onWindows);
    assertThat(refuses(() -> MangledArguments.refuseQuotes(parsed, false))).isEqualTo(elsewhere);
  }

  @ParameterizedTest
  @CsvSource({
    "produce t --key ??, true",
    "history t ??, true",
    "produce t -H path=/s?q=1, false",
    "produce t -H path=/s?q=??, true",
    "erase t --key src, true",
    "produce t --key=src, false",
    "produce t --key Köln pom.xml, false",
    "serve --set console.trace.url=http://a.test/?id=1, false"
  })
  void shouldRefuseSubstitutedCharacters(String line, boolean isRefused) {
    // given
    ParseResult parsed = parse(line);

    // when // then
    assertThat(refuses(() -> MangledArguments.refuseSubstitutes(parsed, "Cp1252")))
        .isEqualTo(isRefused);
    assertThat(refuses(() -> MangledArguments.refuseSubstitutes(parsed, "UTF-8"))).isFalse();
  }
}
