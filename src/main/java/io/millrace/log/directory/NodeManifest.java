package io.millrace.log.directory;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A node's record of what it had, which a start compares with what it finds.
 *
 * @param founder the key of the member that began the cluster's metadata log; empty on a single
 *     node
 * @param rejoins whether the node has given up its place in its cluster, and has yet to join anew
 * @param starts the attempts to start in a cluster, including refused ones
 * @param metadata the synced end of the metadata log
 * @param inodes the numbers of the node's files at its last registration, which a copy does not
 *     share; empty if they are not known
 * @param comparedInodes the same at its last comparison with the object store
 * @param commit the last entry of a cluster's metadata log that is known to be committed
 */
public record NodeManifest(
    DirectoryIdentity identity,
    String founder,
    boolean rejoins,
    long starts,
    Registrations registrations,
    SyncedEnd metadata,
    String inodes,
    String comparedInodes,
    Commit commit) {

  /** The file's name in the data directory. */
  public static final String FILE = "manifest";

  private static final int VERSION = 1;

  /**
   * The registrations of a node with the controller. Only granted ones count, so an older copy of
   * the directory stays behind however often it is started.
   *
   * @param granted the number of the last process whose registration was granted
   * @param brokerEpoch the epoch that it was granted; {@link #UNKNOWN_EPOCH} if that is not known
   * @param pending the id of the process that has asked for the next number; empty if none has
   */
  public record Registrations(long granted, long brokerEpoch, String pending) {
    public static final long UNKNOWN_EPOCH = -1;
    public static final Registrations NONE = new Registrations(0, UNKNOWN_EPOCH, "");
  }

  /**
   * The newest file of the metadata log, and the number of its bytes that were synced.
   *
   * @param file empty if the node has no copy of the log
   */
  public record SyncedEnd(String file, long bytes) {
    public static final SyncedEnd NONE = new SyncedEnd("", 0);
  }

  /** A committed Raft entry, and the node's term when it learned of that. */
  public record Commit(long index, long term) {
    public static final Commit NONE = new Commit(0, 0);
  }

  /** The manifest of a directory that has yet to register under this identity. */
  public NodeManifest(
      DirectoryIdentity identity,
      String founder,
      boolean rejoins,
      long starts,
      Registrations registrations,
      SyncedEnd metadata) {
    this(identity, founder, rejoins, starts, registrations, metadata, "", "", Commit.NONE);
  }

  /** The manifest of a node that was never in a cluster. */
  public static NodeManifest ofSingleNode(DirectoryIdentity identity, SyncedEnd metadata) {
    return new NodeManifest(identity, "", false, 0, Registrations.NONE, metadata);
  }

  /** A copy of a node that has its place in a cluster. */
  public NodeManifest joined(DirectoryIdentity newIdentity, String newFounder) {
    return new NodeManifest(
        newIdentity,
        newFounder,
        false,
        starts,
        registrations,
        metadata,
        inodes,
        comparedInodes,
        commit);
  }

  public NodeManifest withStarts(long newStarts) {
    return new NodeManifest(
        identity,
        founder,
        rejoins,
        newStarts,
        registrations,
        metadata,
        inodes,
        comparedInodes,
        commit);
  }

  public NodeManifest with(Registrations newRegistrations) {
    return new NodeManifest(
        identity,
        founder,
        rejoins,
        starts,
        newRegistrations,
        metadata,
        inodes,
        comparedInodes,
        commit);
  }

  public NodeManifest with(SyncedEnd newMetadata) {
    return new NodeManifest(
        identity,
        founder,
        rejoins,
        starts,
        registrations,
        newMetadata,
        inodes,
        comparedInodes,
        commit);
  }

  public NodeManifest with(Commit newCommit) {
    return new NodeManifest(
        identity,
        founder,
        rejoins,
        starts,
        registrations,
        metadata,
        inodes,
        comparedInodes,
        newCommit);
  }

  public NodeManifest withInodes(String newInodes) {
    return new NodeManifest(
        identity,
        founder,
        rejoins,
        starts,
        registrations,
        metadata,
        newInodes,
        comparedInodes,
        commit);
  }

  public NodeManifest withComparedInodes(String newInodes) {
    return new NodeManifest(
        identity, founder, rejoins, starts, registrations, metadata, inodes, newInodes, commit);
  }

  byte[] encode() {
    return encode(false);
  }

  /** The text; with {@code isEarlier} that of releases before 0.4.0, which note no commit. */
  byte[] encode(boolean isEarlier) {
    Map<String, String> values = new LinkedHashMap<>();
    values.put("version", Integer.toString(VERSION));
    identity.putInto(values);
    values.put("founder", founder);
    values.put("rejoins", Boolean.toString(rejoins));
    values.put("starts", Long.toString(starts));
    values.put("registration.granted", Long.toString(registrations.granted()));
    values.put("registration.pending", registrations.pending());
    values.put("broker.epoch", Long.toString(registrations.brokerEpoch()));
    values.put("metadata.file", metadata.file());
    values.put("metadata.bytes", Long.toString(metadata.bytes()));
    values.put("inodes", inodes);
    values.put("inodes.compared", comparedInodes);
    if (!isEarlier) {
      values.put("commit.index", Long.toString(commit.index()));
      values.put("commit.term", Long.toString(commit.term()));
    }
    return KeyValueText.format(values);
  }

  static NodeManifest decode(byte[] bytes) throws IOException {
    KeyValueText text = KeyValueText.parse(FILE, bytes);
    text.requireVersion(VERSION);
    return new NodeManifest(
        DirectoryIdentity.from(text),
        text.getOrEmpty("founder"),
        Boolean.parseBoolean(text.get("rejoins")),
        text.getLong("starts"),
        new Registrations(
            text.getLong("registration.granted"),
            text.getLong("broker.epoch"),
            text.getOrEmpty("registration.pending")),
        new SyncedEnd(text.getOrEmpty("metadata.file"), text.getLong("metadata.bytes")),
        text.getOrEmpty("inodes"),
        text.getOrEmpty("inodes.compared"),
        text.getOrEmpty("commit.index").isEmpty()
            ? Commit.NONE
            : new Commit(text.getLong("commit.index"), text.getLong("commit.term")));
  }
}
