package io.millrace.node;

import io.millrace.log.directory.NodeManifest;
import io.millrace.log.directory.NodeManifest.Registrations;
import io.millrace.metadata.RegistrationRecord;
import io.millrace.model.StreamException;
import io.millrace.model.image.ProcessIncarnation;
import java.io.IOException;

/** The {@link RegistrationRecord} in a node's manifest. */
final class StoredRegistration implements RegistrationRecord {

  private final NodeFiles files;
  private final ProcessIncarnation own;

  private StoredRegistration(NodeFiles files, ProcessIncarnation own) {
    this.files = files;
    this.own = own;
  }

  static StoredRegistration begin(NodeFiles files, String processId) throws IOException {
    Registrations known = known(files);
    boolean isFirst = known.pending().isEmpty();
    StoredRegistration record =
        new StoredRegistration(
            files, new ProcessIncarnation(known.granted() + (isFirst ? 1 : 2), processId));
    if (isFirst) {
      record.store(new Registrations(known.granted(), known.brokerEpoch(), processId));
    }
    return record;
  }

  @Override
  public ProcessIncarnation own() {
    return own;
  }

  @Override
  public ProcessIncarnation next() {
    Registrations known = known(files);
    if (known.granted() == own.start()) {
      return own;
    }
    return new ProcessIncarnation(
        known.granted() + 1, known.pending().isEmpty() ? own.id() : known.pending());
  }

  @Override
  public void granted(ProcessIncarnation process, long brokerEpoch) throws IOException {
    // The epochs of a node that was forgotten begin again, and a stopped node may know the old
    // ones.
    long highest = Math.max(brokerEpoch, known(files).brokerEpoch());
    boolean isOwn = process.equals(own);
    NodeManifest next =
        files
            .manifest()
            .orElseThrow()
            .with(new Registrations(process.start(), highest, isOwn ? "" : own.id()));
    files.store(isOwn ? next.withInodes(files.inodes()) : next);
  }

  @Override
  public StreamException superseded(String reason) throws IOException {
    Registrations known = known(files);
    store(new Registrations(known.granted(), known.brokerEpoch(), ""));
    return StartRefusal.olderCopy(files.place().path(), reason);
  }

  private static Registrations known(NodeFiles files) {
    return files.manifest().orElseThrow().registrations();
  }

  private void store(Registrations registrations) throws IOException {
    files.store(files.manifest().orElseThrow().with(registrations));
  }
}
