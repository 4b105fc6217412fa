package io.millrace.cli.records;

import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.RegistrySchemas;
import io.millrace.cli.common.Terminal;
import io.millrace.client.Admin;
import io.millrace.client.ConsumerRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that say how a command shows records, and the writer that follows them. */
final class RecordOutput {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = {"--format", "--output"},
      paramLabel = "FORM",
      defaultValue = "text",
      description =
          "The output format: text (partition@offset, key, value), json, or raw (values only)"
              + " (default: ${DEFAULT-VALUE}).")
  private RecordFormat form;

  @Option(
      names = "--template",
      paramLabel = "TEXT",
      converter = RecordTemplate.Parser.class,
      description =
          "A format string for each record, as in kcat: %%t topic, %%p partition, %%o offset,"
              + " %%k key, %%s value, %%h headers, %%T timestamp, %%K and %%S sizes; \\n ends a"
              + " line.")
  private @Nullable RecordTemplate template;

  @Option(
      names = "--headers",
      description =
          "Print headers between the offset and the key. JSON output always includes them.")
  private boolean headers;

  @Option(
      names = "--decode",
      description = "Deserialize keys and values with the schema registry, and print them as JSON.")
  private boolean decodes;

  @Option(
      names = "--registry",
      paramLabel = "URL",
      description =
          "The schema registry (default: $${MILLRACE_REGISTRY}, or else that of the broker).")
  private @Nullable String registry;

  private @Nullable RegistrySchemas schemas;
  private RecordFormat.View view = new RecordFormat.View(false, false, false);

  /** Prepares to write; with {@code --decode} it finds the registry. */
  void begin(boolean showsTopics, ClientOptions client, Map<String, String> settings, Admin admin)
      throws InterruptedException {
    view = new RecordFormat.View(showsTopics, headers, Terminal.showsOutput());
    schemas = decodes ? client.schemas(registry, settings, admin) : null;
  }

  /** Decodes as with {@code --decode}, and returns the schemas for that. */
  RegistrySchemas decoding(ClientOptions client, Map<String, String> settings, Admin admin)
      throws InterruptedException {
    if (schemas == null) {
      schemas = client.schemas(registry, settings, admin);
    }
    return schemas;
  }

  boolean decodes() {
    return decodes;
  }

  void write(ConsumerRecord record, OutputStream out) throws IOException, InterruptedException {
    ConsumerRecord shown = schemas == null ? record : schemas.decoded(record, this::note);
    if (template == null) {
      form.write(shown, out, view);
    } else {
      template.write(shown, out, view);
    }
  }

  /** Tells the user something about the records, on standard error. */
  void note(String text) {
    spec.commandLine().getErr().println("millrace: " + text);
  }
}
