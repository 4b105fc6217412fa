package io.millrace.architecture;

import static io.millrace.architecture.Library.AVRO;
import static io.millrace.architecture.Library.AWS_SDK;
import static io.millrace.architecture.Library.COMMONS_COMPRESS;
import static io.millrace.architecture.Library.COMMONS_IO;
import static io.millrace.architecture.Library.CSV;
import static io.millrace.architecture.Library.HAZELCAST;
import static io.millrace.architecture.Library.JOSE;
import static io.millrace.architecture.Library.JSON;
import static io.millrace.architecture.Library.JSON_BINDING;
import static io.millrace.architecture.Library.JSON_SCHEMA;
import static io.millrace.architecture.Library.JUNIT;
import static io.millrace.architecture.Library.KAFKA_CLIENTS;
import static io.millrace.architecture.Library.KAFKA_COMMON;
import static io.millrace.architecture.Library.MICROMETER;
import static io.millrace.architecture.Library.MICRORAFT;
import static io.millrace.architecture.Library.NETTY_BUFFER;
import static io.millrace.architecture.Library.PROTOBUF;
import static io.millrace.architecture.Library.RE2J;
import static io.millrace.architecture.Library.SPRING;
import static io.millrace.architecture.Library.TERMINAL;
import static io.millrace.architecture.Library.VERTX;
import static io.millrace.architecture.Library.VERTX_CORE;
import static io.millrace.architecture.Library.YAML;
import static io.millrace.architecture.Library.ZSTD;

import io.millrace.architecture.PackageRow.Kind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The package table: every package of the main sources, what it is for, and what it may import. The
 * JDK, slf4j and the jspecify annotations are always allowed. {@code x.*} means {@code x} and all
 * packages below it, {@code *} means every package and every library.
 *
 * <p>A package that is not in this table may not exist; an import that is not in its row may not be
 * written. The table in docs/internals/packages.md is compared with this one: to change a row,
 * change both.
 */
final class PackagePlan {

  /** The package that all others are below. */
  static final String ROOT = "io.millrace";

  /** The rows, lowest layer first. */
  static final List<PackageRow> ROWS =
      List.of(
          row("model.collection", "operations on lists, sets, buffers and JSON maps"),
          row("model", "value types everyone shares").importing("model.collection"),
          row("model.limit", "limits on rates, retries, concurrent work and memory")
              .importing("model"),
          row("model.system", "the machine's files, disks, addresses and shell")
              .importing("model")
              .using(COMMONS_IO),
          row("model.status", "what nodes know of their disks, logs and connections")
              .importing("model"),
          row("model.config", "every topic and broker setting: type, default, doc")
              .importing("model", "model.collection"),
          row("model.control", "controller requests and responses")
              .importing(
                  "model",
                  "model.config",
                  "model.access",
                  "model.image",
                  "model.link",
                  "model.status"),
          row("model.transaction", "transaction coordinator requests and responses")
              .importing("model"),
          row("model.group", "group coordinator requests and responses")
              .importing("model", "model.transaction", "model.collection")
              .using(RE2J),
          row("model.share", "the records of queues: acknowledgements, states, what is stored")
              .importing("model", "model.group"),
          row("model.keys", "the keys that a reader asks a partition for")
              .importing("model", "model.group"),
          row("model.quota", "quotas of clients, and which of them applies")
              .importing("model", "model.system"),
          row("model.schema", "schemas, and schema coordinator requests and responses")
              .importing("model"),
          row("model.access", "principals, and what ACLs allow them")
              .importing("model", "model.group", "model.quota", "model.system"),
          row("model.restore", "requests and responses of a restore from the trash")
              .importing("model", "model.image"),
          row("model.link", "links to other clusters, and their mirrors")
              .importing("model", "model.config", "model.collection"),
          row("model.memory", "the division of a node's memory into budgets")
              .importing("model", "model.config", "model.limit"),
          row("model.image", "the immutable cluster image")
              .importing("model", "model.config", "model.access", "model.quota", "model.link"),
          row("access", "authorization").importing("model.*"),
          row("access.login", "authentication: SASL mechanisms, passwords, tokens, certificates")
              .importing("model.*")
              .using(KAFKA_COMMON, JOSE),
          row("quota", "quota usage of clients").importing("model.*"),
          row("diagnosis", "cluster problems, their causes, and events").importing("model.*"),
          row("avro", "Avro's binary form, read with bounds").using(AVRO),
          row("record", "the record batch: header, compression, key hash, slices")
              .importing("model", "model.collection")
              .using(KAFKA_COMMON),
          // The ports are above what implements them: log.segment imports log, never the reverse.
          row("log", "the storage engine's ports: the log of a partition, the disk")
              .importing("record", "model.*"),
          row("log.retention", "retention: its rules and its clock")
              .importing("log", "record", "model.*"),
          row("log.segment", "the log in segments: files, indexes, recovery")
              .importing("log", "log.retention", "record", "model.*"),
          row("log.keys", "the latest record of each key, in memory and in sorted files")
              .importing("log", "record", "model.*"),
          row("log.history", "the key history index: which batches of a log have a key")
              .importing("log", "log.segment", "schema.format", "record", "model.*"),
          row("log.compaction", "the last record of each key")
              .importing("log", "log.keys", "log.segment", "record", "model.*"),
          row("log.scrub", "rereads cold segments to detect corruption early")
              .importing("log", "log.segment", "record", "model.*"),
          row("log.journal", "the write-ahead log and its replay")
              .importing("log", "log.segment", "model.*"),
          row("log.directory", "the data directory: lock, identity, checkpoints, its partitions")
              .importing("log", "log.journal", "log.segment", "record", "model.*"),
          row("log.inspect", "reads and checks the files of a log without opening it")
              .importing("log", "log.segment", "log.directory", "record", "model.*"),
          row("tier", "tiered storage: the object store port, objects, uploads, reads")
              .importing("log", "log.retention", "record", "model.*"),
          row("tier.directory", "the object store in a directory").importing("tier", "log"),
          row("tier.s3", "the object store on S3")
              .importing("tier", "model", "model.config", "model.system")
              .using(AWS_SDK),
          row("replication", "leader and follower roles, in-sync replicas, high watermark")
              .importing("record", "model.*"),
          row("partition", "one partition: its log, its role, its waiting acks and fetches")
              .importing("log", "log.keys", "replication", "tier", "record", "model.*"),
          row("partition.storage", "the partitions on disk: what is lost, deleted or set aside")
              .importing(
                  "partition",
                  "log",
                  "log.segment",
                  "log.journal",
                  "log.directory",
                  "record",
                  "model.*"),
          row("link", "what a mirror fetches and appends; which topics and ACLs come along")
              .importing("partition", "log", "schema", "schema.codec", "record", "model.*"),
          row("coordinator", "what all coordinators share: the port to their runtime")
              .importing("model", "model.image"),
          row("coordinator.codec", "the records in coordinators' logs as bytes")
              .importing("avro", "coordinator")
              .using(AVRO),
          row("group", "consumer groups").importing("coordinator", "model.*").using(RE2J),
          row("group.assignor", "partition assignment").importing("group", "model.*"),
          generated("group.record", "records of the groups"),
          row("group.codec", "facts about groups as keys and values of records")
              .importing("coordinator.*", "group", "group.record", "model.*")
              .using(AVRO),
          row("transaction", "transactions").importing("coordinator", "model.*"),
          generated("transaction.record", "records of the transactions"),
          row("transaction.codec", "the state of transactional ids as keys and values of records")
              .importing("coordinator.*", "transaction", "transaction.record", "model.*")
              .using(AVRO),
          row("share", "queues at a partition's leader: locks, retries, key order, dead letters")
              .importing("log", "record", "model.*"),
          generated("share.record", "records of the state of queues"),
          row("share.state", "the coordinator of the state of queues, and its records")
              .importing("coordinator.*", "share.record", "model.*")
              .using(AVRO),
          row("schema", "the schema registry")
              .importing("coordinator", "schema.format", "record", "model.*")
              .using(JSON_BINDING),
          row("schema.codec", "the records of the schema registry as JSON")
              .importing("coordinator", "schema", "model.*")
              .using(JSON_BINDING),
          row("metadata", "the controller: decides records, applies them to the image")
              .importing("model.*"),
          generated("metadata.record", "records of the metadata log"),
          row(
                  "metadata.codec",
                  "the facts of the metadata log as bytes, of this release and before")
              .importing("avro", "metadata", "metadata.record", "model.*")
              .using(AVRO),
          row("metadata.file", "the metadata log of a single node: fsynced files and snapshots")
              .importing("metadata", "metadata.codec", "model.*"),
          row("metadata.raft", "the metadata log of a cluster: Raft")
              .importing("metadata", "metadata.codec", "metadata.file", "model.*")
              .using(MICRORAFT),
          row("tier.backup", "the backup in the object store: owners, catalogs, the sweep")
              .importing("tier", "metadata", "metadata.codec", "metadata.file", "model.*"),
          row("node", "what a node knows of itself at a start; rejoin and recover")
              .importing(
                  "log",
                  "log.directory",
                  "log.journal",
                  "log.segment",
                  "metadata",
                  "metadata.file",
                  "metadata.raft",
                  "model.*"),
          row("net", "closing sockets, for the listeners, the bus and the client")
              .using(VERTX_CORE),
          row("tls", "the engine of TLS, for the listeners and the bus")
              .importing("model", "model.config", "model.system")
              .using(VERTX_CORE),
          row("cluster", "joining: discovery, node identity, routes")
              .importing("net", "tls", "model.*")
              .using(HAZELCAST, VERTX),
          row("bus.request", "the messages on the bus, and their addresses")
              .importing("record", "model.*")
              .using(VERTX),
          row("bus.wire", "messages between nodes as bytes and back")
              .importing("avro", "bus.request", "record", "model.*")
              .using(AVRO, VERTX),
          row("bus", "the event bus: senders, other nodes, limits, deadlines")
              .importing("bus.request", "bus.wire", "record", "model.*")
              .using(VERTX),
          row("bus.client", "typed clients for partitions, coordinators and the controller")
              .importing("bus", "bus.request", "record", "model.*")
              .using(VERTX),
          row("bus.report", "the reports of nodes on themselves, and their JSON")
              .importing("bus.client", "diagnosis", "model.*")
              .using(VERTX_CORE),
          row("bus.presence", "writes to presence topics, and the sweep of the rows of lost nodes")
              .importing("bus.client", "bus.request", "record", "model.*")
              .using(VERTX_CORE),
          row("verticle", "what all verticles share, and the gateway for other nodes")
              .importing("bus.*", "filter", "record", "model.*")
              .using(VERTX_CORE),
          row("verticle.replication", "followers' fetch loops, and the leaders' answers")
              .importing(
                  "bus.*", "verticle", "partition", "replication", "log", "record", "model.*")
              .using(VERTX_CORE),
          row("verticle.shard", "log shards: append, read, flush, maintain")
              .importing(
                  "bus.*",
                  "verticle",
                  "verticle.replication",
                  "partition",
                  "link",
                  "share",
                  "tier",
                  "replication",
                  "log.*",
                  "record",
                  "model.*")
              .using(VERTX_CORE),
          row("verticle.diagnosis", "looks for what is wrong on a node, for its reports")
              .importing("bus.*", "diagnosis", "record", "verticle", "verticle.shard", "model.*")
              .using(VERTX_CORE),
          row("verticle.link", "copies topics and groups' offsets; promotes and fails over")
              .importing("bus.*", "link", "record", "model.*")
              .using(VERTX_CORE),
          row(
                  "verticle.restore",
                  "restores a cluster or a topic from the object store or the trash")
              .importing(
                  "bus.*",
                  "share",
                  "verticle",
                  "partition.storage",
                  "tier",
                  "tier.backup",
                  "record",
                  "model.*")
              .using(VERTX_CORE),
          row("verticle.backup", "writes the backup, sweeps the store, and reports on both")
              .importing("bus.*", "share", "diagnosis", "tier", "tier.backup", "record", "model.*")
              .using(VERTX_CORE),
          // Knows no type of coordinator, so neither group nor model.group.
          row("verticle.coordinator", "the runtime that loads and drives coordinators of any type")
              .importing(
                  "bus.*",
                  "verticle",
                  "coordinator",
                  "record",
                  "model",
                  "model.config",
                  "model.image",
                  "model.limit")
              .using(VERTX_CORE),
          row("verticle.group", "runs the group coordinators")
              .importing(
                  "bus.*",
                  "verticle.coordinator",
                  "coordinator",
                  "group",
                  "group.codec",
                  "record",
                  "model.*")
              .using(VERTX_CORE),
          row("verticle.transaction", "runs the transaction coordinators")
              .importing(
                  "bus.*",
                  "verticle.coordinator",
                  "coordinator",
                  "transaction",
                  "transaction.codec",
                  "record",
                  "model.*")
              .using(VERTX_CORE),
          row("verticle.share", "runs the coordinators of the state of queues")
              .importing("bus.*", "verticle.coordinator", "share.state", "record", "model.*")
              .using(VERTX_CORE),
          row("verticle.schema", "runs the schema coordinator, and follows it on every node")
              .importing(
                  "bus.*",
                  "verticle.coordinator",
                  "coordinator",
                  "schema",
                  "schema.codec",
                  "record",
                  "model.*")
              .using(VERTX_CORE),
          row("verticle.controller", "the metadata log, the controller, this broker's registration")
              .importing(
                  "bus.*",
                  "verticle",
                  "verticle.shard",
                  "metadata",
                  "metadata.raft",
                  "replication",
                  "model.*")
              .using(VERTX_CORE),
          row("schema.format", "schemas in Avro, JSON Schema and Protobuf, and records as JSON")
              .importing("avro", "record", "model.schema")
              .using(AVRO, JSON_BINDING, JSON_SCHEMA, PROTOBUF, RE2J),
          generated("protocol.stream.message", "messages of the stream protocol"),
          row("protocol.stream", "the stream protocol: bytes to messages and back")
              .importing("avro", "protocol.stream.message", "record", "model.*")
              .using(AVRO, JSON, NETTY_BUFFER),
          row("input", "events as senders have them: JSON, lines, gzip, file signatures")
              .importing("model")
              .using(JSON, COMMONS_COMPRESS, COMMONS_IO),
          row("filter", "the queries of readers: conditions on records, parts of values")
              .importing("protocol.stream", "schema.format", "record", "model.*")
              .using(JSON),
          row("protocol.kafka", "the Kafka protocol: bytes to messages and back")
              .importing("record", "model.*")
              .using(KAFKA_COMMON, NETTY_BUFFER),
          row("link.kafka", "the source of a link, over Kafka's protocol")
              .importing("link", "bus", "protocol.kafka", "model.*")
              .using(KAFKA_CLIENTS),
          row("endpoint.access", "authentication, authorization and the audit log")
              .importing("access.*", "diagnosis", "quota", "bus.*", "record", "model.*")
              .using(VERTX),
          row("endpoint", "what every listener shares: TLS, limits, frames")
              .importing(
                  "endpoint.access",
                  "access.*",
                  "diagnosis",
                  "quota",
                  "bus.*",
                  "record",
                  "tls",
                  "model.*")
              .using(VERTX),
          row("endpoint.transaction", "transactions that the server writes for clients")
              .importing("bus.*", "record", "model.*")
              .using(VERTX_CORE),
          row("endpoint.admin", "admin operations, once for the stream protocol and HTTP")
              .importing(
                  "filter", "endpoint.access", "protocol.stream", "diagnosis", "bus.*", "model.*")
              .using(VERTX_CORE),
          row("endpoint.session", "a stream session, whatever carries it")
              .importing(
                  "filter",
                  "endpoint",
                  "endpoint.access",
                  "endpoint.admin",
                  "endpoint.transaction",
                  "access.*",
                  "diagnosis",
                  "quota",
                  "protocol.stream.*",
                  "bus.*",
                  "record",
                  "schema",
                  "schema.format",
                  "model.*")
              .using(AVRO, VERTX_CORE),
          sessionPart(
              "endpoint.session.feed",
              "the node's readers at the end of partitions, which all its loops share",
              "filter"),
          sessionPart(
              "endpoint.session.cursor",
              "a stream's position in a partition, and the state of its table",
              "filter"),
          sessionPart(
              "endpoint.session.search",
              "lookups by key, a key's history, rows, the last records, and searches by text",
              "endpoint.session.cursor",
              "diagnosis",
              "filter"),
          sessionPart(
              "endpoint.session.tail",
              "the readers that the streams of a loop share",
              "endpoint.session.cursor",
              "endpoint.session.feed",
              "diagnosis",
              "endpoint",
              "filter"),
          sessionPart(
              "endpoint.session.read",
              "streams of records: their starts, credit, filters and own reads",
              "endpoint.session.cursor",
              "endpoint.session.search",
              "endpoint.session.tail",
              "endpoint.session.feed",
              "diagnosis",
              "endpoint",
              "filter"),
          sessionPart(
              "endpoint.session.group",
              "subscriptions, and their membership and commits in groups",
              "endpoint.admin",
              "endpoint.session.cursor",
              "endpoint.session.read",
              "filter"),
          sessionPart(
              "endpoint.session.queue",
              "the workers of queues: fetches, held records, acknowledgements",
              "endpoint.admin"),
          sessionPart(
              "endpoint.session.write",
              "plain, conditional and transactional writes, batched by the server",
              "endpoint",
              "filter",
              "endpoint.session.search",
              "endpoint.transaction",
              "schema",
              "schema.format"),
          sessionPart("endpoint.session.presence", "rows that end with their connections"),
          row("endpoint.session.handler", "the handlers of the stream protocol's messages")
              .importing(
                  "filter",
                  "endpoint.access",
                  "endpoint.admin",
                  "endpoint.session.*",
                  "endpoint.transaction",
                  "access.*",
                  "diagnosis",
                  "quota",
                  "protocol.stream.*",
                  "bus.*",
                  "record",
                  "model.*")
              .using(AVRO, VERTX_CORE),
          row("endpoint.http", "REST, server-sent events, health and metrics")
              .importing(
                  "filter",
                  "input",
                  "endpoint",
                  "endpoint.access",
                  "endpoint.admin",
                  "endpoint.session.*",
                  "diagnosis",
                  "quota",
                  "protocol.stream.*",
                  "bus.*",
                  "metrics",
                  "record",
                  "model.*")
              .using(AVRO, VERTX, MICROMETER),
          row("endpoint.schema", "the REST API of the schema registry")
              .importing(
                  "endpoint",
                  "endpoint.access",
                  "endpoint.http",
                  "bus.*",
                  "schema",
                  "schema.format",
                  "record",
                  "model.*")
              .using(JSON_BINDING, VERTX),
          row("endpoint.websocket", "stream sessions over WebSocket")
              .importing(
                  "net",
                  "filter",
                  "endpoint",
                  "endpoint.access",
                  "endpoint.session",
                  "endpoint.session.read",
                  "protocol.stream.*",
                  "bus.*",
                  "record",
                  "model.*")
              .using(AVRO, VERTX),
          row("endpoint.tcp", "stream sessions over TCP")
              .importing(
                  "endpoint",
                  "endpoint.access",
                  "endpoint.session",
                  "protocol.stream.*",
                  "bus.*",
                  "record",
                  "model.*")
              .using(AVRO, VERTX),
          row("endpoint.kafka", "Kafka connections, and what their handlers share")
              .importing(
                  "endpoint",
                  "endpoint.access",
                  "access.*",
                  "diagnosis",
                  "quota",
                  "protocol.kafka",
                  "bus.*",
                  "record",
                  "model.*")
              .using(VERTX, KAFKA_CLIENTS),
          kafkaApis(
              "endpoint.kafka.records", "Kafka's APIs for produce, fetch, offsets and metadata"),
          kafkaApis("endpoint.kafka.group", "Kafka's APIs for groups"),
          kafkaApis("endpoint.kafka.share", "Kafka's APIs for share groups"),
          kafkaApis("endpoint.kafka.transaction", "Kafka's APIs for transactions"),
          kafkaApis("endpoint.kafka.admin", "Kafka's APIs for topics, settings, ACLs and quotas"),
          row("endpoint.kafka.listener", "the Kafka listener and the list of its APIs")
              .importing(
                  "endpoint",
                  "endpoint.access",
                  "endpoint.kafka.*",
                  "access.*",
                  "diagnosis",
                  "protocol.kafka",
                  "model.*")
              .using(VERTX, KAFKA_CLIENTS),
          row("metrics", "the Micrometer adapter of the metrics port")
              .importing("model")
              .using(MICROMETER, VERTX_CORE),
          row("client", "the Java client")
              .importing("net", "protocol.stream.*", "record", "schema.format", "model.*")
              .using(AVRO, JSON_BINDING, VERTX_CORE, KAFKA_COMMON),
          row("checker", "checks client histories against the delivery guarantees")
              .importing("model")
              .using(JSON_BINDING),
          row("workload", "test clients that produce, consume and record a history")
              .importing("checker", "client", "model.*")
              .using(VERTX_CORE, KAFKA_CLIENTS),
          row("cli.input", "parses input files into records")
              .importing("input", "schema.format", "record", "model", "model.system")
              .using(AVRO, JSON, CSV, ZSTD),
          row("cli.kafka", "Kafka's tools, for the image")
              .importing("model.*")
              .using(TERMINAL, KAFKA_CLIENTS),
          row("cli.apply", "a cluster as one file: export, plan and apply")
              .importing("client", "schema.format", "model.*")
              .using(YAML, VERTX_CORE),
          row("cli.setup", "the settings, keys and certificates of a secure cluster")
              .importing("tls", "model.*")
              .using(VERTX_CORE),
          commands(
              "cli.common",
              "what all commands share: connections, options, output and exit codes",
              "schema.format"),
          commands("cli.access", "the commands for users, ACLs and quotas", "cli.apply"),
          commands("cli.bench", "the benchmarks"),
          commands(
              "cli.config",
              "the commands for settings and profiles, apply and export",
              "cli.apply"),
          commands("cli.group", "the commands for groups and their offsets"),
          commands("cli.link", "the commands for links to other clusters", "cli.access"),
          commands(
              "cli.records",
              "the commands that write, read and erase records",
              "cli.input",
              "record",
              "schema.format"),
          commands(
              "cli.queue",
              "the commands for queues and their dead letters",
              "cli.group",
              "cli.records",
              "record"),
          commands("cli.restore", "the commands for backups, restores and the trash"),
          commands("cli.schema", "the commands for schemas", "schema.format"),
          commands(
              "cli.topic",
              "the commands for topics",
              "cli.group",
              "cli.link",
              "cli.records",
              "cli.restore"),
          commands(
              "cli.node",
              "the commands that run a node, or work on its data directory",
              "cli.apply",
              "cli.config",
              "cli.records",
              "log.*",
              "node",
              "record"),
          commands(
              "cli.cluster",
              "the commands for the nodes of a cluster and their health",
              "cli.node",
              "cli.restore",
              "cli.setup",
              "cli.topic",
              "diagnosis",
              "log.*",
              "node"),
          commands(
              "cli.verify",
              "the commands that check the delivery guarantees",
              "checker",
              "log.*",
              "workload"),
          row("cli", "the list of commands, and their help")
              .importing("cli.*", "client", "model.*")
              .using(TERMINAL, VERTX_CORE),
          row("test", "a broker for applications' tests: the artifact `millrace-test`")
              .using(JUNIT, SPRING),
          row("server", "composition root, configuration").importing("*"),
          row("", "the main class").importing("cli.*", "server"));

  private PackagePlan() {}

  /**
   * The row of a package.
   *
   * @param name the package without the root, empty for the root itself
   */
  static Optional<PackageRow> rowOf(String name) {
    return ROWS.stream().filter(row -> row.name().equals(name)).findFirst();
  }

  private static PackageRow row(String name, String purpose) {
    return new PackageRow(name, purpose, Kind.WRITTEN, List.of(), List.of());
  }

  private static PackageRow generated(String name, String purpose) {
    return new PackageRow(name, purpose, Kind.GENERATED, List.of(), List.of(AVRO));
  }

  private static PackageRow kafkaApis(String name, String purpose) {
    return row(name, purpose)
        .importing(
            "endpoint",
            "endpoint.access",
            "endpoint.kafka",
            "access.*",
            "diagnosis",
            "quota",
            "protocol.kafka",
            "bus.*",
            "record",
            "model.*")
        .using(VERTX_CORE, KAFKA_CLIENTS);
  }

  private static PackageRow commands(String name, String purpose, String... further) {
    Stream<String> common =
        Stream.of("cli.common", "client", "model.*").filter(each -> !each.equals(name));
    return row(name, purpose)
        .importing(Stream.concat(Stream.of(further), common).toArray(String[]::new))
        .using(TERMINAL, VERTX_CORE);
  }

  private static PackageRow sessionPart(String name, String purpose, String... further) {
    Stream<String> common =
        Stream.of(
            "endpoint.session",
            "endpoint.access",
            "access.*",
            "quota",
            "protocol.stream.*",
            "bus.*",
            "record",
            "model.*");
    return row(name, purpose)
        .importing(Stream.concat(Stream.of(further), common).toArray(String[]::new))
        .using(AVRO, VERTX_CORE);
  }
}
