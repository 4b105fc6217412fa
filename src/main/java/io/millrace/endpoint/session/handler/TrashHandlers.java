package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.TrashAdmin;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.model.TrashListing;
import io.millrace.protocol.stream.message.ListTrash;
import io.millrace.protocol.stream.message.PurgeTrash;
import io.millrace.protocol.stream.message.SetAsideFolder;
import io.millrace.protocol.stream.message.TrashListed;
import io.millrace.protocol.stream.message.TrashedRecords;

/** The handlers of requests that list and purge the trash. */
final class TrashHandlers {
  private TrashHandlers() {}

  static Call<?> list(SessionLoop loop, ListTrash message, ClientAccess access) {
    return new Call<>(
        () -> new TrashAdmin(loop.admin(), access).list(message.getTopic()),
        listing -> reply(message.getRequestId(), listing));
  }

  static Call<?> purge(SessionLoop loop, PurgeTrash message, ClientAccess access) {
    return new Call<>(
        () -> new TrashAdmin(loop.admin(), access).purge(message.getTopic(), message.getAll()),
        listing -> reply(message.getRequestId(), listing));
  }

  private static TrashListed reply(long requestId, TrashListing listing) {
    return new TrashListed(
        requestId,
        listing.entries().stream().map(TrashHandlers::entry).toList(),
        listing.omitted(),
        listing.setAside().stream()
            .map(folder -> new SetAsideFolder(folder.node(), folder.topic(), folder.path()))
            .toList(),
        listing.missingNodes());
  }

  private static TrashedRecords entry(TrashListing.Entry entry) {
    return new TrashedRecords(
        entry.node(),
        entry.topic(),
        entry.topicId(),
        entry.partition(),
        entry.reason(),
        entry.restorable(),
        entry.fromOffset(),
        entry.endOffset(),
        entry.sizeBytes(),
        entry.removedMs(),
        entry.expiresMs(),
        entry.path());
  }
}
