package io.millrace.log;

import io.millrace.model.status.RecordLoss;
import java.io.IOException;

/** Thrown when a log is not opened because records that it had are gone. Nothing was changed. */
public final class LostRecordsException extends IOException {
  private static final long serialVersionUID = 1L;

  private final transient RecordLoss loss;

  public LostRecordsException(String message, RecordLoss loss) {
    super(message);
    this.loss = loss;
  }

  public RecordLoss loss() {
    return loss;
  }
}
