package io.millrace.cli.records;

import java.util.Map;
import java.util.Stack;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Reader of an option's text that begins like a short option, as the generated key {@code -Kx7a}
 * does. The library would refuse it as {@code -K x7a}.
 */
final class DashedValue implements IParameterPreprocessor {
  @Override
  public boolean preprocess(
      Stack<String> arguments, CommandSpec command, ArgSpec option, Map<String, Object> info) {
    boolean isDashed = !arguments.isEmpty() && arguments.peek().matches("-[a-zA-Z].+");
    if (isDashed) {
      option.setValue(arguments.pop());
    }
    return isDashed;
  }
}
