package io.millrace.cli.common;

import picocli.CommandLine.Option;

/** The {@code --output} option: text or JSON. */
public final class OutputOption {
  @Option(
      names = "--output",
      paramLabel = "FORM",
      description = "The output format: text or json (default: ${DEFAULT-VALUE}).",
      defaultValue = "text")
  private OutputFormat form;

  public boolean isJson() {
    return form == OutputFormat.JSON;
  }
}
