package io.millrace.server;

import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.HostMachine;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.simulation.DiskOperation;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.node.DiskMetadataDirectory;
import io.millrace.node.NodeDisk;
import io.millrace.testing.SimulatedTime;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A machine of an {@link OperatorWorld}: its disk, its clock, its settings, and a supervisor that
 * starts the broker again whenever it ends, as systemd and Kubernetes do.
 */
final class OperatedNode implements HostMachine, TimeSource {
  static final Path DATA = Path.of("/data");

  private final OperatorWorld world;
  private final NodeId id;
  private final Map<String, String> settings;
  private final Removals removals;
  private final CutShortages shortages;
  private SimulatedDisk disk;
  private boolean isFull;
  private @Nullable StoredRecords stored;
  private @Nullable NodeProcess process;
  private @Nullable SimulatedDisk undamaged;
  private int boots;
  private boolean rebooted;
  private boolean hadAccident;
  private long clockAheadMs;
  private boolean enabled;
  private boolean gone;
  private int operationsToCrash;
  private Runnable afterCrash = () -> {};

  private long endedNanos;
  private int refusals;
  private String refusal = "";

  OperatedNode(OperatorWorld world, NodeId id, Map<String, String> settings) {
    this.world = world;
    this.id = id;
    this.removals = new Removals(world, this);
    this.shortages = new CutShortages(world, this, world.fillsDisksInCuts() ? 2 : 0);
    this.settings = new HashMap<>(settings);
    this.settings.put("node.id", id.toString());
    mount(new SimulatedDisk());
  }

  NodeId id() {
    return id;
  }

  /** The settings of the next start, to be changed in place. */
  Map<String, String> settings() {
    return settings;
  }

  SimulatedDisk disk() {
    return disk;
  }

  Removals removals() {
    return removals;
  }

  /** Whether its disk is full or its date is late. */
  boolean mayEmptyTrash() {
    return isFull || shortages.isFull() || clockAheadMs > 0;
  }

  NodeDisk place() {
    return DiskMetadataDirectory.nodeDisk(disk, DATA);
  }

  /** Puts in another disk; no process runs. */
  void mount(SimulatedDisk next) {
    disk = next;
    stored = null;
    next.fullWhen(operation -> disk == next && shortages.refuses(operation));
    next.observe(
        operation -> {
          if (disk == next) {
            onOperation(operation);
          }
        });
  }

  private void onOperation(DiskOperation operation) {
    if (StoredRecords.areChangedBy(operation)) {
      stored = null;
    }
    if (process != null
        && operation.kind() == DiskOperation.Kind.TRUNCATE
        && StoredRecords.isSegment(operation.path())) {
      world.after(0, () -> world.journals().requireNothingToReplay(this));
    }
    if (process != null && operationsToCrash > 0 && --operationsToCrash == 0) {
      world.note("node %s crashes before %s", id, operation);
      kill();
      world.time().after(0, afterCrash);
    }
  }

  /** Ends the process before one of its next operations on the disk, and then runs this. */
  void crashWithin(int operations, Runnable then) {
    operationsToCrash = operations;
    afterCrash = then;
  }

  StoredRecords stored() {
    if (stored == null) {
      stored =
          process != null && process.directory() != null
              ? StoredRecords.inSegments(disk)
              : new StoredRecords(disk);
    }
    return stored;
  }

  Optional<NodeProcess> process() {
    return Optional.ofNullable(process);
  }

  /** The process, once it has started and until it is told to stop. */
  Optional<NodeProcess> serving() {
    return process().filter(NodeProcess::isReady);
  }

  /** Whether it never returns. */
  boolean isGone() {
    return gone;
  }

  /** The time since a process last ran here; 0 while one does. */
  long downForMs() {
    return process == null ? (monotonicNanos() - endedNanos) / SimulatedTime.MS : 0;
  }

  /** The starts in a row that failed. */
  int refusals() {
    return refusals;
  }

  String refusal() {
    return refusal;
  }

  /** Starts the broker, and keeps it running. */
  void enable() {
    enabled = !gone;
    refusals = 0;
    start();
  }

  /** Starts no further process. */
  void disable() {
    enabled = false;
  }

  void retire() {
    gone = true;
    disable();
    kill();
  }

  /** Starts a new machine with an empty disk under the id of one that is gone. */
  void replace() {
    gone = false;
    enable();
  }

  private void start() {
    if (enabled && process == null) {
      world.note("node %s starts", id);
      process = new NodeProcess(world, this);
      world.claims().onStart(process);
      process.start();
    }
  }

  void onReady() {
    world.note("node %s is ready", id);
    refusals = 0;

    rebooted = false;
    undamaged = null;
    world.ledger().onRecovered(this);
    process.member().ifPresent(world.history()::onServing);
    world.claims().probeHealth();
  }

  void onRefused(Throwable cause) {
    refusals++;
    refusal = String.valueOf(cause.getMessage());
    world.note("node %s gives up: %s", id, cause);
    kill();
  }

  /** Ends the process, if there is one; the page cache keeps what was written. */
  void kill() {
    if (process != null) {
      process.end();
      process = null;
      removals.onEnded();
      endedNanos = monotonicNanos();
      // The event under way goes on, but with a disk that nobody looks at again.
      mount(disk.afterKill());
      world.time().after(world.time().between(100, 4_000), this::start);
    }
  }

  /** Restarts the machine, which loses this of what was not synced. */
  void reboot(Loss loss) {
    removals.onPowerLoss();
    boots++;
    rebooted = true;
    mount(disk.afterPowerLoss(loss, world.random().nextLong()));
  }

  /** Whether it has ever lost files, or had them damaged or put back. */
  boolean hadAccident() {
    return hadAccident;
  }

  void onAccident() {
    hadAccident = true;
  }

  /** Lets something else take all free space, until the disk is mounted again. */
  void fillDisk() {
    isFull = true;
    disk.setCapacityBytes(
        disk.files(DATA).stream().mapToLong(file -> bytes(disk, file).length).sum());
  }

  void addSpace() {
    removals.check();
    isFull = false;
    disk.setCapacityBytes(Long.MAX_VALUE);
  }

  /** Whether it has lost its power since it last served. */
  boolean hasRebooted() {
    return rebooted;
  }

  /** Whether its next start takes a gap above a checkpoint for a write that was never synced. */
  boolean startsAsAfterPowerLoss() {
    Path marker = DATA.resolve("running");
    return disk.files(DATA).contains(marker)
        && !new String(bytes(disk, marker), StandardCharsets.UTF_8)
            .trim()
            .equals(bootId().orElseThrow());
  }

  /** The disk as it was before its metadata was damaged; empty once the node has served again. */
  Optional<SimulatedDisk> undamaged() {
    return Optional.ofNullable(undamaged);
  }

  void keepUndamaged(@Nullable SimulatedDisk copy) {
    undamaged = copy;
  }

  /** The checkpoint of a partition that a start would find now. */
  PartitionCheckpoint checkpointOf(PartitionId partition) {
    return DataDirectory.open(disk.afterKill(), DATA, this).checkpointOf(partition);
  }

  void setClockAhead(long ms) {
    removals.check();
    clockAheadMs = ms;
  }

  @Override
  public Optional<String> bootId() {
    return Optional.of("boot-" + id + "-" + boots);
  }

  @Override
  public Closeable lock(Path directory) {
    return () -> {};
  }

  @Override
  public long wallClockMs() {
    return world.time().wallClockMs() + world.elapsedMs() + clockAheadMs;
  }

  @Override
  public long monotonicNanos() {
    return world.time().monotonicNanos();
  }

  static Path folder(TopicPartition partition) {
    return DATA.resolve(partition.toString());
  }

  static byte[] bytes(SimulatedDisk disk, Path file) {
    try {
      return disk.bytes(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    return "node "
        + id
        + (gone
            ? " gone"
            : serving().isPresent() ? "" : refusals > 0 ? " refuses: " + refusal : " starting");
  }
}
