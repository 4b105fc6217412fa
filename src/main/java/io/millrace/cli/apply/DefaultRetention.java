package io.millrace.cli.apply;

import io.millrace.model.config.SettingSource;
import io.millrace.model.config.SettingsReport;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.config.TopicSettings;
import java.util.List;
import java.util.Optional;

/** The nodes' default of retention.ms, which tables and queues follow only if it was given. */
public final class DefaultRetention {
  public static final String NAME = TopicDefaults.brokerWide(TopicSettings.RETENTION_MS);

  private DefaultRetention() {}

  /** The value in a report of the brokers' settings, unless some node has the built-in one. */
  public static Optional<SettingsReport.Value> given(List<SettingsReport.Entry> report) {
    return report.stream()
        .filter(entry -> entry.name().equals(NAME))
        .map(SettingsReport.Entry::values)
        .filter(values -> values.stream().allMatch(each -> each.source() != SettingSource.DEFAULT))
        .flatMap(List::stream)
        .findFirst();
  }
}
