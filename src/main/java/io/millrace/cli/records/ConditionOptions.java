package io.millrace.cli.records;

import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.ProducerSettings;
import io.millrace.client.RecordMetadata;
import io.millrace.client.SendCondition;
import io.millrace.client.SendOutcome;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.record.RecordBatchBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The options that make {@code produce} conditional, and the records that it then sends at once.
 */
final class ConditionOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = "--if-key-offset",
      paramLabel = "OFFSET",
      description =
          "Write atomically, and only if the latest record of the key has this offset; -1 if the"
              + " key must not exist. All records must have the same key.")
  private @Nullable Long keyOffset;

  @Option(
      names = "--if-end-offset",
      paramLabel = "OFFSET",
      description = "Write atomically, and only if this is the partition's end offset.")
  private @Nullable Long endOffset;

  private final List<ProducerRecord> records = new ArrayList<>();
  private long leftBytes;

  boolean areGiven() {
    return keyOffset != null || endOffset != null;
  }

  /**
   * Checks the options.
   *
   * @param settings of the producer
   */
  void begin(SettingValues settings, boolean isAcksAll) {
    if (keyOffset != null && endOffset != null) {
      throw new ParameterException(
          spec.commandLine(), "--if-key-offset and --if-end-offset exclude each other");
    } else if (areGiven() && !isAcksAll) {
      throw new ParameterException(spec.commandLine(), "a conditional write needs --acks all");
    }
    leftBytes = settings.get(ProducerSettings.MAX_REQUEST_SIZE);
  }

  /** Keeps a record for {@link #send}. */
  void add(ProducerRecord record) {
    leftBytes -=
        RecordBatchBuilder.recordSizeUpperBoundBytes(
            record.key(), record.value(), record.headers());
    if (leftBytes < 0) {
      throw new StreamException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "the records of a conditional write are one batch, and exceed max.request.size; nothing"
              + " is stored");
    }
    records.add(record);
  }

  /**
   * Sends the records, and returns where they are.
   *
   * @throws StreamException APPEND_CONDITION_FAILED if the condition does not hold
   */
  List<RecordMetadata> send(BlockingProducer producer) throws InterruptedException {
    SendCondition condition =
        keyOffset != null
            ? SendCondition.keyOffset(keyOffset)
            : SendCondition.endOffset(Objects.requireNonNull(endOffset));
    SendOutcome outcome = producer.sendIf(condition, records);
    if (outcome instanceof SendOutcome.Conflict conflict) {
      throw new StreamException(ErrorCode.APPEND_CONDITION_FAILED, conflict.message());
    }
    return ((SendOutcome.Written) outcome).records();
  }
}
