package io.millrace.node;

import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.HostMachine;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.Membership;
import io.millrace.metadata.MetadataRecord;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.Proposal;
import io.millrace.metadata.RegistrationRecord;
import io.millrace.metadata.file.FileMetadataLog;
import io.millrace.model.NodeId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.testing.Released;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;

/**
 * A node's data directory on a simulated disk, and the part of a start that reads and writes it.
 */
public final class StoredNode {
  static final Path DATA = Path.of("/data");
  static final NodeId ID = new NodeId(1);
  static final MemberId FOUNDER = new MemberId(new NodeId(0), "founder");
  static final HostMachine MACHINE =
      new HostMachine() {
        @Override
        public Optional<String> bootId() {
          return Optional.of("boot");
        }

        @Override
        public Closeable lock(Path directory) {
          return () -> {};
        }
      };

  private static final SettingValues SETTINGS =
      BrokerSettings.of(Map.of("metadata.snapshot.records", "4"));

  final SimulatedDisk disk;
  private final Random random = new Random(1);

  /** The producer ids whose allocation was acknowledged. */
  long acknowledged;

  StoredNode(SimulatedDisk disk) {
    this.disk = disk;
  }

  /** A directory of the release that had no manifest, such as {@code three-nodes/node-1}. */
  static StoredNode released(String name, Path scratch) throws IOException {
    Released.unpack("95cca10", name + "/", scratch);
    StoredNode node = new StoredNode(new SimulatedDisk());
    try (Stream<Path> files = Files.walk(scratch)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String relative = scratch.relativize(file).toString();
        if (!relative.contains("/")
            || relative.startsWith("metadata/")
            || relative.endsWith("partition.meta")) {
          node.write(relative, Files.readAllBytes(file));
        }
      }
    }
    return node;
  }

  /** A node that has joined a cluster, and has no copy of its metadata. */
  public static StoredNode joined(SimulatedDisk disk) throws IOException {
    StoredNode node = new StoredNode(disk);
    node.startInCluster().joined("cluster", ID, FOUNDER);
    return node;
  }

  NodeDisk place() {
    return DiskMetadataDirectory.nodeDisk(disk, DATA);
  }

  NodeFiles open() {
    return NodeFiles.open(place(), DataDirectory.open(disk, DATA, MACHINE));
  }

  /** Starts as a single node, makes so many decisions, and is killed; returns the state found. */
  MetadataState runAlone(int decisions) throws IOException {
    NodeFiles files = open();
    FileMetadataLog log = files.openAlone(SETTINGS, Runnable::run, Runnable::run);
    MetadataState found = log.recovered();
    long term = found.controllerTerm() + 1;
    long previous = found.lastProposal();
    log.propose(new Proposal(term, previous++, List.of(new MetadataRecord.ControllerElected(ID))));
    if (!found.isInitialized()) {
      log.propose(
          new Proposal(
              term,
              previous++,
              List.of(
                  new MetadataRecord.ClusterFounded("single", MetadataState.SUPPORTED_VERSION))));
    }
    files.keepAlone(new Membership("single", ID), random);
    for (int i = 0; i < decisions; i++) {
      long id = found.nextProducerId() + i;
      log.propose(
              new Proposal(
                  term, previous++, List.of(new MetadataRecord.ProducerIdsAllocated(ID, id, 1))))
          .thenRun(() -> acknowledged = id + 1);
    }
    return found;
  }

  ClusterStart startInCluster() throws IOException {
    return open().startInCluster(random);
  }

  /** Begins a start in a cluster up to the registration. */
  public RegistrationRecord register() throws IOException {
    return startInCluster().registration(random);
  }

  String newestLog() throws IOException {
    return "metadata/" + place().newestLog().orElseThrow();
  }

  byte[] read(String name) throws IOException {
    return disk.bytes(DATA.resolve(name));
  }

  void write(String name, byte[] bytes) throws IOException {
    Path file = DATA.resolve(name);
    disk.createDirectories(file.getParent());
    disk.syncDirectory(DATA.getParent());
    disk.syncDirectory(DATA);
    io.millrace.log.AtomicFile.replace(disk, file, bytes);
  }

  void delete(String name) throws IOException {
    disk.delete(DATA.resolve(name));
  }

  StoredNode copy() {
    return new StoredNode(disk.afterKill());
  }
}
