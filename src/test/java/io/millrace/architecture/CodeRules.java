package io.millrace.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaModifier.ABSTRACT;
import static com.tngtech.archunit.core.domain.JavaModifier.FINAL;
import static com.tngtech.archunit.lang.conditions.ArchConditions.accessTargetWhere;
import static com.tngtech.archunit.lang.conditions.ArchConditions.be;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchRule;
import io.millrace.architecture.PackageRow.Kind;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The rules within classes: names, modifiers, and uses that have one place or none. */
final class CodeRules {

  /** The packages of the commands, without those that only do work for them. */
  private static final String COMMANDS =
      ".cli.[access|bench|cluster|common|config|group|link|node|queue|records|restore|schema|topic|verify]";

  /** The only class that may read the wall clock; everybody else is handed what it reads. */
  private static final String CLOCK_CLASS = "model.TimeSource";

  /** The classes that may ask for the size of the heap. Budgets get theirs from the first. */
  private static final Set<String> HEAP_CLASSES =
      Set.of(
          "model.memory.MemoryPlan",
          "model.config.RequestSizes",
          "client.ProducerSettings", // In an application, which has no plan.
          "server.LoopCount",
          "server.CollectorCheck");

  private static final Pattern EMPTY_NAME =
      Pattern.compile("(Impl|Utils?|Helpers?|Managers?)(?![a-z])");

  private static final Set<String> WALL_CLOCKS =
      Set.of(
          "java.lang.System.currentTimeMillis",
          "java.time.Instant.now",
          "java.time.LocalDate.now",
          "java.time.LocalDateTime.now",
          "java.time.OffsetDateTime.now",
          "java.time.ZonedDateTime.now",
          "java.time.Clock.systemUTC",
          "java.time.Clock.systemDefaultZone");

  private static final Set<String> USED_NOWHERE =
      Set.of(
          "java.lang.Thread.sleep",
          "java.lang.Throwable.printStackTrace",
          "java.lang.System.gc",
          "java.lang.Runtime.gc");

  private static final Set<String> CONSOLE =
      Set.of(
          "java.lang.System.in",
          "java.lang.System.out",
          "java.lang.System.err",
          "java.lang.System.exit",
          "java.lang.System.console");

  private static final Set<String> THREAD_MAKERS =
      Set.of(
          "java.lang.Thread.<init>",
          "java.util.Timer.<init>",
          "java.util.concurrent.ForkJoinPool.<init>",
          "java.util.concurrent.ForkJoinPool.commonPool",
          "java.util.concurrent.ScheduledThreadPoolExecutor.<init>",
          "java.util.concurrent.ThreadPoolExecutor.<init>",
          "java.util.concurrent.Executors.newCachedThreadPool",
          "java.util.concurrent.Executors.newFixedThreadPool",
          "java.util.concurrent.Executors.newScheduledThreadPool",
          "java.util.concurrent.Executors.newSingleThreadExecutor",
          "java.util.concurrent.Executors.newSingleThreadScheduledExecutor",
          "java.util.concurrent.CompletableFuture.runAsync",
          "java.util.concurrent.CompletableFuture.supplyAsync");

  /** Where names of clients become topics, groups, coordinators and commands. */
  private static final Set<String> BEHIND_ACCESS_CONTROL =
      Set.of(
          "bus.client.MetadataClient.allocateProducerId",
          "bus.client.MetadataClient.alterTopic",
          "bus.client.MetadataClient.changeAccess",
          "bus.client.MetadataClient.createPartitions",
          "bus.client.MetadataClient.createTopic",
          "bus.client.MetadataClient.deleteTopic",
          "bus.client.MetadataClient.execute",
          "bus.client.GroupClient.ask",
          "bus.client.GroupClient.findCoordinator",
          "bus.client.GroupClient.list",
          "bus.client.GroupClient.writeMarker",
          "bus.client.NodeClients.append",
          "bus.client.NodeClients.askGroup",
          "bus.client.NodeClients.read",
          "bus.client.TransactionClient.ask",
          "bus.client.TransactionClient.findCoordinator",
          "bus.client.TransactionClient.list",
          "model.PartitionId.<init>",
          "model.image.ClusterImage.access",
          "model.image.ClusterImage.group",
          "model.image.ClusterImage.groups",
          "model.image.ClusterImage.topic",
          "model.image.ClusterImage.topics");

  /** Classes of endpoints that may use these: access control, and what no client has named. */
  private static final Set<String> ACCESS_CONTROL =
      Set.of(
          "endpoint.access.AccessAdministration",
          "endpoint.access.AccessControl",
          "endpoint.access.ClientAccess",
          "endpoint.access.ClusterOutlines",
          "endpoint.access.ControllerAccess",
          "endpoint.access.GroupAccess",
          "endpoint.access.TransactionAccess",
          // The defaults of a queue, after its worker or its change was allowed.
          "endpoint.admin.QueueDefaults",
          // Internal topics.
          "endpoint.kafka.transaction.AddOffsetsToTxnHandler",
          "endpoint.kafka.admin.BrokerConfigs",
          // The server's own producers and transactions, after their requests were allowed.
          "endpoint.session.write.EndpointProducer",
          "endpoint.session.write.EndpointProducers",
          "endpoint.session.write.PlainBatch",
          "endpoint.session.write.SplitWrites",
          "endpoint.transaction.AbandonedTransactions",
          "endpoint.transaction.TransactionalProducer",
          // What a coordinator has assigned; its topics are looked up with access control.
          "endpoint.session.group.GroupAssignment");

  private static final Set<String> REMOVING_FILES =
      Set.of(
          "java.io.File.delete",
          "java.io.File.renameTo",
          "java.nio.channels.FileChannel.truncate",
          "java.nio.file.Files.delete",
          "java.nio.file.Files.deleteIfExists",
          "java.nio.file.Files.move",
          "io.millrace.log.AtomicFile.move",
          "io.millrace.log.AtomicFile.moveOrCopy",
          "io.millrace.log.Disk.delete",
          "io.millrace.log.Disk.rename",
          "io.millrace.log.DiskFile.truncate",
          "io.millrace.log.directory.DataDirectory.deletePartition",
          "io.millrace.log.directory.DataDirectory.handOverPartition",
          "io.millrace.log.directory.KeptDirectories.deleteRepair",
          "io.millrace.log.directory.KeptDirectories.setAside",
          "io.millrace.log.segment.Segment.cutTail",
          "io.millrace.log.segment.SegmentDeletion.<init>",
          "io.millrace.log.segment.SegmentDeletion.delete");

  /** The classes that may delete, truncate or rename files. */
  private static final Set<String> REMOVERS =
      Set.of(
          // The exit of records, and the places to which it moves them.
          "partition.storage.Disposal",
          "log.directory.KeptDirectories",
          "log.directory.PartitionDirectories",
          "log.directory.Trash",
          "log.directory.TrashErasure",
          "log.directory.TrashFolder",
          // The log, once the exit has taken its records or named their place.
          "log.segment.LogOpening",
          "log.segment.LogRecovery",
          "log.segment.LogReset",
          "log.segment.LossAcceptance",
          "log.segment.Segment",
          "log.segment.SegmentDeletion",
          "log.segment.SegmentRetention",
          "log.segment.TornSegments",
          "log.segment.Truncation",
          // The part of a batch whose append was refused.
          "log.segment.LogAppender",
          // The journal, once the segments are synced or their loss is settled.
          "log.journal.Generation",
          "log.journal.JournalState",
          // Compaction.
          "log.segment.SegmentReplacement",
          "log.segment.SegmentSwap",
          "log.segment.SegmentWriter",
          // The disks and the store themselves.
          "log.AtomicFile",
          "log.ForwardingDisk",
          "log.NioDisk",
          "log.NioDiskFile",
          "log.WindowsDisk",
          "log.directory.FailedSyncs",
          "log.directory.ReclaimingDisk",
          "log.journal.JournaledDisk",
          "metadata.file.NioMetadataDirectory",
          "tier.directory.DirectoryStore",
          // The directory that a benchmark has created for its own broker.
          "cli.bench.TemporaryBroker",
          // Files without records, and copies.
          "cli.common.Profiles",
          "cli.setup.SetupFiles",
          "cluster.NodeAddressFile",
          "log.KeyHistoryFolder",
          "log.KeyIndexFolder",
          "log.history.IndexFiles",
          "log.keys.KeyDirectory",
          "log.keys.KeyFileWriter",
          "log.directory.LocalMachine",
          "log.directory.ReserveFile",
          "log.directory.RestoredCopies",
          "log.directory.RunningMarker",
          "log.segment.AbortedFile",
          "log.segment.CheckedFile",
          "log.segment.CompactionCheckpoint",
          "log.segment.IndexFile",
          "log.segment.LogClosing",
          "log.segment.PartitionFiles",
          "log.segment.PendingSnapshot",
          "node.ForcedRecovery",
          "node.NodeBackup",
          "node.StoppedNode",
          "server.CompilerDirectives",
          "server.FirstAdministrator",
          "server.NativeCodecs",
          "server.RotatingFile",
          "server.ShardsStep",
          "tier.BlockCache");

  private final String root;

  CodeRules(String root) {
    this.root = root;
  }

  /** A name says what a class does; these words say nothing. */
  ArchRule haveTellingNames() {
    return noClasses()
        .that(areWrittenByPeople())
        .should(be(describe("named Impl, Util, Helper or Manager", CodeRules::hasEmptyName)))
        .allowEmptyShould(true);
  }

  /** A class is extended on purpose or not at all. */
  ArchRule areFinalUnlessExtended() {
    return classes()
        .that(areWrittenByPeople())
        .and(describe("can be final", CodeRules::couldBeFinal))
        .should()
        .haveModifier(FINAL)
        .allowEmptyShould(true);
  }

  /** Nobody waits by sleeping, prints a stack trace, or asks for a garbage collection. */
  ArchRule avoidWhatIsUsedNowhere() {
    return noClasses()
        .that(areWrittenByPeople())
        .should(accessTargetWhere(isOneOf(USED_NOWHERE)))
        .allowEmptyShould(true);
  }

  /** Time of day comes from one class, so that tests and simulations decide it. */
  ArchRule readTheWallClockInOnePlace() {
    return noClasses()
        .that(areWrittenByPeople())
        .and(describe("are not " + CLOCK_CLASS, type -> !isWithin(root + "." + CLOCK_CLASS, type)))
        .should(accessTargetWhere(isOneOf(WALL_CLOCKS)))
        .allowEmptyShould(true);
  }

  ArchRule divideTheHeapInOnePlace() {
    return noClasses()
        .that(areWrittenByPeople())
        .and(
            describe(
                "are not " + HEAP_CLASSES,
                type -> HEAP_CLASSES.stream().noneMatch(name -> isWithin(root + "." + name, type))))
        .should(accessTargetWhere(isOneOf(Set.of("java.lang.Runtime.maxMemory"))))
        .allowEmptyShould(true);
  }

  /** Only the commands and the main class talk to the terminal and end the process. */
  ArchRule leaveTheConsoleToTheCommands() {
    return noClasses()
        .that(areWrittenByPeople())
        .and()
        .resideOutsideOfPackages(root, root + ".cli", root + COMMANDS)
        .should(accessTargetWhere(isOneOf(CONSOLE)))
        .allowEmptyShould(true);
  }

  /** Which threads there are is decided where everything is wired; the others are handed theirs. */
  ArchRule leaveThreadsToThoseWhoWire() {
    return noClasses()
        .that(areWrittenByPeople())
        .and()
        .resideOutsideOfPackages(
            root,
            root + ".server",
            root + ".client",
            root + ".cli",
            root + COMMANDS,
            root + ".test",
            // Raft and its files have a thread of their own, which each of its logs opens and ends.
            root + ".metadata.raft")
        .should(accessTargetWhere(isOneOf(THREAD_MAKERS)))
        .allowEmptyShould(true);
  }

  /** No record leaves a node past the exit that keeps and reports it. */
  ArchRule removeFilesOnlyWhereListed() {
    return noClasses()
        .that(areWrittenByPeople())
        .and()
        // The test broker removes only what it has made.
        .resideOutsideOfPackages(root, root + ".test")
        .and(
            describe(
                "are not listed in REMOVERS",
                type -> REMOVERS.stream().noneMatch(each -> isWithin(root + "." + each, type))))
        .should(accessTargetWhere(isOneOf(REMOVING_FILES)))
        .allowEmptyShould(true);
  }

  /** No request can forget to ask whether its client may do this. */
  ArchRule reachResourcesThroughAccessControl() {
    return noClasses()
        .that()
        .resideInAPackage(root + ".endpoint..")
        .and(
            describe(
                "are not access control",
                type ->
                    ACCESS_CONTROL.stream().noneMatch(each -> isWithin(root + "." + each, type))))
        .should(
            accessTargetWhere(
                isOneOf(
                    BEHIND_ACCESS_CONTROL.stream()
                        .map(each -> root + "." + each)
                        .collect(Collectors.toSet()))))
        .allowEmptyShould(true);
  }

  private DescribedPredicate<JavaClass> areWrittenByPeople() {
    return describe(
        "are written by people",
        type ->
            PackageRules.isAtOrBelow(root, type.getPackageName())
                && PackagePlan.rowOf(PackageRules.withoutRoot(root, type.getPackageName()))
                    .filter(row -> row.kind() == Kind.GENERATED)
                    .isEmpty());
  }

  private static boolean isWithin(String name, JavaClass type) {
    return type.getName().equals(name) || type.getName().startsWith(name + "$");
  }

  private static boolean hasEmptyName(JavaClass type) {
    return EMPTY_NAME.matcher(type.getSimpleName()).find();
  }

  private static boolean couldBeFinal(JavaClass type) {
    return !type.isInterface()
        && !type.isEnum()
        && !type.isAnonymousClass()
        && !type.getModifiers().contains(ABSTRACT)
        && type.getSubclasses().isEmpty();
  }

  private static DescribedPredicate<JavaAccess<?>> isOneOf(Set<String> members) {
    // The names alone rule out most accesses, without a new string for each.
    Set<String> names =
        members.stream()
            .map(member -> member.replaceFirst(".*\\.", ""))
            .collect(Collectors.toSet());
    return describe(
        "is one of " + members.stream().sorted().toList(),
        access ->
            names.contains(access.getName())
                && members.contains(
                    access.getTargetOwner().getFullName() + "." + access.getName()));
  }
}
