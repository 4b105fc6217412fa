package io.millrace.server;

import io.millrace.bus.report.JournalReport;
import io.millrace.diagnosis.JournalEntry;
import io.millrace.log.directory.PreviousStop;
import io.millrace.log.directory.TrashEntry;
import io.millrace.model.TimeSource;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The start step of the journal of removals, which listens before any log is opened. */
final class JournalStep implements StartStep {
  private static final long WRITE_INTERVAL_MS = 250;

  private final DataDirectoryStep data;
  private final RemovalJournal journal;
  private final AtomicBoolean isScheduled = new AtomicBoolean();
  private final ScheduledThreadPoolExecutor writer =
      new ScheduledThreadPoolExecutor(
          1,
          task -> {
            Thread thread = new Thread(task, "journal");
            thread.setDaemon(true);
            return thread;
          },
          new ThreadPoolExecutor.DiscardPolicy());

  JournalStep(SettingValues settings, DataDirectoryStep data) {
    this.data = data;
    this.journal =
        new RemovalJournal(
            Path.of(settings.get(ServerSettings.DATA_DIR)),
            settings.get(LogSettings.LOG_JOURNAL_BYTES),
            TimeSource.SYSTEM);
  }

  @Override
  public String name() {
    return "journal";
  }

  @Override
  public void start() {
    data.directory().trash().listen(journal);
    writer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    journal.onAdded(this::scheduleWrite);
    scheduleWrite();
  }

  private void scheduleWrite() {
    if (isScheduled.compareAndSet(false, true)) {
      var _ = writer.schedule(this::write, WRITE_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }
  }

  private void write() {
    isScheduled.set(false);
    journal.write(false);
    if (!journal.isIdle()) {
      scheduleWrite();
    }
  }

  /** Called when the node has started; a refused start changes no file. */
  void onReady() {
    PreviousStop stop = data.directory().previousStop();
    if (stop == PreviousStop.PROCESS_KILLED || stop == PreviousStop.MACHINE_LOST) {
      add(
          JournalEntry.gap(
              TimeSource.SYSTEM.wallClockMs(), "the last minute before a crash may be missing"));
    }
  }

  void add(JournalEntry entry) {
    journal.add(entry);
  }

  /** The {@link JournalReport} on a topic. Blocks. */
  JsonObject report(String topic) {
    List<String> idsInTrash =
        data.directory().trash().entries().stream()
            .map(TrashEntry::origin)
            .filter(
                origin ->
                    origin.name().topic().value().equals(topic) && origin.reason().isRestorable())
            .map(origin -> origin.id().topicId().toString())
            .distinct()
            .toList();
    return new JournalReport(journal.read(topic), idsInTrash).toJson();
  }

  @Override
  public void stop() {
    writer.shutdown();
    journal.write(true);
  }
}
