package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.BackupAdmin;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.protocol.stream.message.BackupDescribed;
import io.millrace.protocol.stream.message.BackupRequested;
import io.millrace.protocol.stream.message.DescribeBackup;
import io.millrace.protocol.stream.message.RequestBackup;

/** The handlers of requests about backups. */
final class BackupHandlers {
  private BackupHandlers() {}

  static Call<?> request(SessionLoop loop, RequestBackup message, ClientAccess access) {
    return new Call<>(
        () -> new BackupAdmin(loop.admin(), loop.settings(), access).request(message.getBackupId()),
        now ->
            new BackupRequested(
                message.getRequestId(),
                now.isDone(),
                now.backupMs(),
                now.waitsFor(),
                now.uncovered(),
                now.uncoveredCount()));
  }

  static Call<?> describe(SessionLoop loop, DescribeBackup message, ClientAccess access) {
    return new Call<>(
        () -> new BackupAdmin(loop.admin(), loop.settings(), access).newestMs(),
        timeMs -> new BackupDescribed(message.getRequestId(), timeMs));
  }
}
