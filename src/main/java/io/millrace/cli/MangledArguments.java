package io.millrace.cli;

import java.io.File;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * The refusal of arguments that {@code cmd.exe} or {@code java.exe} may have changed, so that a
 * command would succeed for another name than was meant. Arguments from an {@code @FILE} are taken
 * as they are.
 */
final class MangledArguments {
  private static final Set<String> GRANTING =
      Set.of("millrace acl add", "millrace quota set", "millrace user create");
  private static final Set<String> REMOVING = Set.of("remove", "delete");

  /** The labels of values in which a question mark is syntax. */
  private static final Set<String> WITH_QUESTION_MARKS = Set.of("URL", "REGEX", "PATTERN");

  /** The start of a path's query, as in {@code /search?q=}. */
  private static final String QUERY = "/[\\w.-]*\\?\\w+=";

  private MangledArguments() {}

  /**
   * Refuses a value in single quotes. Off Windows only rules and users are checked, and a removal
   * never is.
   */
  static void refuseQuotes(ParseResult parsed, boolean isWindows) {
    ParseResult command = innermost(parsed);
    if (isWindows
        ? REMOVING.contains(command.commandSpec().name())
        : !GRANTING.contains(command.commandSpec().qualifiedName())) {
      return;
    }
    for (ArgSpec argument : command.matchedArgs()) {
      if (typed(parsed, argument).stream().anyMatch(value -> value.matches("([\\w-]+:)?'[^']*'"))) {
        throw refusal(
            command,
            argument,
            "is in single quotes, which would become a part of it; in cmd.exe write double quotes, as in \"*\"");
      }
    }
  }

  /**
   * Refuses what java.exe makes of characters outside the code page: question marks, or a file name
   * that these match.
   */
  static void refuseSubstitutes(ParseResult parsed, String encoding) {
    if (encoding.equals("UTF-8")) {
      return;
    }
    ParseResult command = innermost(parsed);
    String reason =
        ", which Java substitutes for characters that the code page "
            + encoding
            + " lacks; use millrace.cmd, or pass records with their keys on standard input";
    for (ArgSpec argument : command.matchedArgs()) {
      for (String value : typed(parsed, argument)) {
        if (value.replaceFirst(QUERY, "").contains("?")
            && !value.contains("://")
            && !WITH_QUESTION_MARKS.contains(argument.paramLabel())) {
          throw refusal(command, argument, "has a question mark" + reason);
        }
        if (argument.equals(command.matchedOption("--key"))
            && parsed.originalArgs().contains(value)
            && !value.isEmpty()
            && new File(value).exists()) {
          throw refusal(
              command, argument, "is the name of a file" + reason + ", or write --key=KEY");
        }
      }
    }
  }

  private static List<String> typed(ParseResult parsed, ArgSpec argument) {
    return argument.originalStringValues().stream()
        .filter(value -> parsed.originalArgs().stream().anyMatch(word -> word.endsWith(value)))
        .toList();
  }

  private static ParseResult innermost(ParseResult parsed) {
    return parsed.hasSubcommand() ? innermost(parsed.subcommand()) : parsed;
  }

  /** The message leaves out the value, which may be a secret. */
  private static ParameterException refusal(ParseResult command, ArgSpec argument, String reason) {
    String name =
        argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    return new ParameterException(command.commandSpec().commandLine(), name + " " + reason);
  }
}
