package io.millrace.cli.records;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.Subcommand;
import io.millrace.client.BlockingConsumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.LatestQuery;
import io.millrace.client.ProducerRecord;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** The {@code latest} command: writes the latest record of a key to standard output. */
@Command(
    name = "latest",
    description = "Show the latest record of a key, in a topic with key.index.enable=true.",
    sortOptions = false,
    footerHeading = "%nExamples:%n",
    footer = {
      "  millrace latest prices ACME",
      "  millrace latest orders 17 --select state --format raw",
      "",
      "Fails if the key does not exist or was deleted."
    })
public final class LatestCommand extends Subcommand implements Callable<Integer> {
  @Mixin private ClientOptions client;

  @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic to search.")
  private String topic;

  @Parameters(index = "1", paramLabel = "KEY", description = "The key.")
  private String key;

  @Option(names = "--base64", description = "Decode KEY from Base64.")
  private boolean isBase64;

  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      description = "Search only this partition.")
  private int partition = ProducerRecord.ANY_PARTITION;

  @Option(
      names = "--select",
      paramLabel = "PATHS",
      description = "Print only these comma-separated fields of the value.")
  private @Nullable String select;

  @Mixin private RecordOutput records;

  /** Where the record goes, as in {@link ConsumeCommand}. */
  public OutputStream output = new FileOutputStream(FileDescriptor.out);

  @Override
  public Integer call() throws IOException, InterruptedException {
    LatestQuery query =
        new LatestQuery(topic, ByteBuffer.wrap(keyBytes(spec, key, isBase64)), partition, select);
    Map<String, String> settings = client.settings(Map.of());
    try (AdminSession session = AdminSession.of(settings)) {
      records.begin(false, client, settings, session.admin());
    }
    try (BlockingConsumer consumer = BlockingConsumer.open(AdminSession.common(settings))) {
      ConsumerRecord record =
          consumer
              .latest(query)
              .orElseThrow(() -> new StreamException(ErrorCode.NOT_FOUND, absence()));
      records.write(record, output);
      output.flush();
    }
    return ExitCode.OK;
  }

  private String absence() {
    String absence = "'" + topic + "' has no key '" + key + "'";
    return records.decodes() && !isBase64
        ? absence
            + " as plain text; if its keys have a schema, use consume --from table --decode with --where on the key"
        : absence;
  }

  static byte[] keyBytes(CommandSpec spec, String key, boolean isBase64) {
    try {
      return isBase64 ? Base64.getDecoder().decode(key) : key.getBytes(StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          spec.commandLine(), "the key is not Base64: " + e.getMessage(), e);
    }
  }
}
