package beside;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The differences that are no faults, each under the first cell of its row in docs/reference/kafka-protocol.md. KafkaDifferencesTest
 * compares the two lists, and a whole run fails if a row does not show.
 */
final class KnownDifferences {

  record Known(String row, Predicate<Difference> test) {}

  private static final String ANY = ".*";
  private static final String ERROR = "(?!NONE|absent).*";
  private static final String ALTER = "(Incremental)?AlterConfigs";
  private static final String RECORDS = "Fetch responses(.partitions(.records|.aborted_transactions)?)?";
  private static final String SETTINGS = "(CreateTopics topics|DescribeConfigs results).configs";

  static final List<Known> ALL = Stream.of(ofErrors(), ofTopics(), ofRecords(), ofTransactions(), ofGroups()).flatMap(List::stream)
      .flatMap(List::stream).toList();

  @SafeVarargs
  private static List<Known> row(String row, Predicate<Difference>... tests) {
    return Stream.of(tests).map(test -> new Known(row, test)).toList();
  }

  private static List<List<Known>> ofErrors() {
    return List.of(
        row("`ApiVersions`",
            d -> d.is("ApiVersions api_keys", ".*api_key=(57|9[3-9]),.*", "absent"),
            d -> d.path().equals("api_keys[18].max_version"),
            d -> d.is("ApiVersions .*_features", ".*name=(kraft|eligible.leader.replicas).version.*", "absent"),
            d -> d.path().matches(".*_features\\[(share|metadata).version].m(in|ax)_version(_level)?"),
            d -> d.isAt("ApiVersions finalized_features_epoch")),
        row("Error messages", d -> d.isAt(".*error_message") && !d.is(ANY, "null", "")),
        row("Fields beside an error code", Difference::isBesideError),
        row("A request with two faults",
            d -> d.isError("CreateTopics", "TOPIC_ALREADY_EXISTS", "INVALID_.*") && d.hasMistake(),
            d -> d.isError(ALTER, "INVALID_CONFIG|INVALID_REQUEST", "UNKNOWN_TOPIC_OR_PARTITION"),
            d -> d.isError("Produce", ERROR, "MESSAGE_TOO_LARGE|INVALID_TIMESTAMP") && !d.asked("transactional_id", null),
            d -> d.isError("Produce", "UNSUPPORTED_COMPRESSION_TYPE", "INVALID_REQUIRED_ACKS") && d.after("acks"),
            d -> d.isError(ALTER, "INVALID_REQUEST", "INVALID_CONFIG") && d.after("setting twice", "twice"),
            d -> d.isError("DeleteRecords", "POLICY_VIOLATION", "OFFSET_OUT_OF_RANGE") && d.after("offset"),
            d -> d.isError("AlterUserScramCredentials", "RESOURCE_NOT_FOUND", "DUPLICATE_RESOURCE")),
        row("An empty or invalid name",
            d -> d.isError(ANY, ERROR, ERROR) && d.after("invalid topic"),
            d -> d.isError(ANY, "INVALID_REQUEST", ERROR) && (d.asked("transactional_id", "") || d.asked("v3_and_below_transactional_id", "")
                || d.asked("transactional_ids", "[]") || d.asked("resource_name", "")),
            d -> d.isError("AlterUserScramCredentials|DeleteTopics", ERROR, ERROR) && d.after("name", "no name or id"),
            d -> d.isError("ConsumerGroupHeartbeat", ERROR, "INVALID_REQUEST") && d.asked("member_id", "") && d.request().version() == 0,
            d -> d.isError("OffsetFetch", "NONE", "UNKNOWN_TOPIC_OR_PARTITION") && d.after("invalid topic"),
            d -> d.isAt("DescribeTopicPartitions .*") && d.asked("name", "")),
        row("Unknown types and operations, and an epoch without a member",
            d -> d.isError(".*Acls", "connection closed", ANY) && d.hasMistake(),
            d -> d.isError("CreateAcls", "UNKNOWN_SERVER_ERROR", "INVALID_REQUEST") && d.hasMistake(),
            d -> d.isError(ALTER, "UNKNOWN_SERVER_ERROR", ERROR) && d.after("operation"),
            d -> d.isError("OffsetFetch", "UNKNOWN_SERVER_ERROR", ANY) && d.asked("member_id", null) && !d.asked("member_epoch", -1),
            d -> d.isAt("ElectLeaders .*") && d.after("type")),
        row("Requests that only Kafka refuses",
            d -> d.isAt("(CreatePartitions|DeleteTopics|IncrementalAlterConfigs|Metadata) .*") && d.after("twice"),
            d -> d.isAt("DescribeTopicPartitions .*") && d.after("cursor") && d.beside().has("error_code", "INVALID_REQUEST"),
            d -> d.isError("InitProducerId", "INVALID_REQUEST", "NONE") && d.after("epoch without id") && d.asked("transactional_id", null),
            d -> d.isError("Produce", "INVALID_RECORD", "NONE") && d.after("BASE_OFFSET"),
            d -> d.isError("ListOffsets", "UNSUPPORTED_VERSION", ANY) && d.after("timestamp"),
            d -> d.isError(ANY, "FENCED_LEADER_EPOCH", "NONE") && d.asked("current_leader_epoch", -2),
            d -> d.isAt("Metadata .*") && d.request().version() < 12
                && d.request().fields().list("topics").stream().anyMatch(t -> t.get("name") == null),
            d -> d.isError(".*Configs", "INVALID_REQUEST", "NONE") && d.asked("resource_name", ""),
            d -> d.isError(ALTER, "INVALID_CONFIG", "NONE") && d.asked("value", "") && d.asked("config_operation", 2),
            d -> d.isError(ALTER, "INVALID_CONFIG", "NONE") && d.after("consumer.session.timeout.ms=10000")));
  }

  private static List<List<Known>> ofTopics() {
    return List.of(
        row("Creating a topic by use", d -> d.isAt("Metadata topics(.error_code)?")
            && (d.request().version() < 4 || d.asked("allow_auto_topic_creation", true))
            && d.beside().has("error_code", "UNKNOWN_TOPIC_OR_PARTITION")),
        row("Descriptions of settings",
            d -> d.is(SETTINGS, "absent", ".*read_only=true.*"),
            d -> d.is(SETTINGS + ".read_only", "false", "true"),
            d -> d.is(SETTINGS + ".read_only", "true", "false") && d.asked("resource_type", 4),
            d -> d.is(SETTINGS, "absent",
                ".*name=(streams|share)\\..*"),
            d -> d.isAt(SETTINGS + ".value") && d.kafka().toString().replace(" ", "").equalsIgnoreCase(d.millrace().toString()),
            d -> d.isAt(SETTINGS + ".synonyms.*"),
            d -> d.path().matches(".*\\[min.insync.replicas].config_source|.*\\[flush.ms].value"),
            d -> d.path().matches(".*\\[consumer.assign(ment.interval.ms|or.offload.enable)].(value|config_source)"),
            d -> d.path().matches(".*\\[errors.deadletterqueue.copy.record.enable].value")),
        row("Invalid values of settings and quotas",
            d -> d.isError(ALTER + "|CreateTopics", "NONE", "INVALID_CONFIG")
                && d.after("retention.bytes=-5", "min.cleanable.dirty.ratio=NaN", "cleanup.policy=delete,delete"),
            d -> d.isError(ALTER, "INVALID_REQUEST", "INVALID_CONFIG") && (d.asked("resource_type", 4) || d.after("null value")),
            d -> d.isAt("AlterClientQuotas entries") && d.after("entity") && d.request().fields().first("entries").list("entity").size() == 2,
            d -> d.isError("AlterClientQuotas", "NONE", "INVALID_REQUEST") && d.after("key") && d.asked("remove", true)),
        row("`remote.storage.enable=true` without a configured store",
            d -> d.isError(ALTER + "|CreateTopics", "INVALID_CONFIG", "NONE") && d.after("remote.storage.enable=true")),
        row("A new password for one SCRAM mechanism", d -> d.is("DescribeUserScramCredentials results(.credential_infos)?", ANY, "absent")
            && d.asked("both_mechanisms", true)),
        row("ACLs on users and tokens", d -> d.isError("CreateAcls", "NONE", "INVALID_REQUEST") && d.after("resource type")),
        row("`ElectLeaders` for all partitions", d -> d.is("ElectLeaders replica_election_results", ".*partition_result=\\[]}", "absent")));
  }

  private static List<List<Known>> ofRecords() {
    return List.of(
        row("A refused batch with `acks=0`", d -> d.isError("Produce", "connection closed", "NONE") && d.asked("acks", 0)),
        row("Malformed batches",
            d -> d.isError("Produce", "NONE", "INVALID_TIMESTAMP") && d.after("APPEND_TIME"),
            d -> d.isError("Produce", ERROR, ERROR)
                && d.after("CUT", "OLD_FORMAT", "UNKNOWN_COMPRESSION", "RECORD_BYTES", "UNKNOWN_FORMAT", "COUNT", "NO_RECORDS",
                "LAST_OFFSET", "CONTROL", "CHECKSUM", "APPEND_TIME", "TWICE", "EMPTY", "BASE_OFFSET")),
        row("Malformed records in a batch with a right checksum", d -> d.isError("Produce", ERROR, "NONE") && d.after("RECORD_BYTES")),
        row("`DeleteRecords` inside an open transaction", d -> d.isAt("DeleteRecords .*") && d.entry().has("in_transaction", true)),
        row("The largest timestamp after `DeleteRecords`",
            d -> d.isAt("ListOffsets .*(offset|timestamp|leader_epoch)") && d.entry().has("timestamp", -3)
                && d.entry().has("has_deleted", true)),
        row("Limits of a fetch",
            d -> d.is(RECORDS, "absent", ANY) && (d.asked("limits_partitions", true) || d.request().fields().number("max_bytes") <= 200),
            d -> d.is("Fetch .*aborted_transactions", "null", ANY) && d.beside().list("records").isEmpty()
                && (d.asked("limits_partitions", true) || d.request().fields().number("max_bytes") <= 200),
            d -> d.isAt(RECORDS) && d.request().fields().number("session_epoch") > 0 && d.request().fields().number("max_bytes") <= 200),
        row("Details of a fetch response",
            d -> d.isAt("Fetch .*last_stable_offset") && d.asked("isolation_level", 0) && d.beside().has("high_watermark", d.millrace()),
            d -> d.is("Fetch .*aborted_transactions", "null", "\\[]") && d.beside().list("records").isEmpty(),
            d -> d.isError("Fetch", "OFFSET_OUT_OF_RANGE", "NONE") && d.request().fields().number("max_bytes") <= 200,
            d -> d.is("Fetch .*aborted_transactions", ANY, "absent") && isBehindTheRecords(d),
            d -> d.is("Fetch responses(.partitions)?", "absent", "(?!.*base_offset).*error_code=NONE.*")
                && d.request().fields().number("session_epoch") > 0,
            d -> d.isError("Fetch", "INCONSISTENT_TOPIC_ID|UNKNOWN_TOPIC_OR_PARTITION", "UNKNOWN_TOPIC_ID")
                && d.request().fields().number("session_epoch") > 0),
        row("An idempotent producer that a partition does not know",
            d -> d.isError("Produce", "NONE|OUT_OF_ORDER_SEQUENCE_NUMBER", "UNKNOWN_PRODUCER_ID")
                && d.request().toString().contains("transactional=true"),
            d -> d.isError("Produce", "NONE", "NOT_ENOUGH_REPLICAS") && d.asked("after_refusal", true) && d.asked("transactional_id", null)),
        row("A batch that is sent again",
            d -> d.is("Produce .*log_append_time_ms", "\\d+", "-1"),
            d -> d.isError("Produce", "NONE", "OUT_OF_ORDER_SEQUENCE_NUMBER") && (d.after("sent again") || d.asked("same_sequences", true))
                && d.request().toString().contains("transactional=true"),
            d -> d.isError("Produce", "NONE", "INVALID_TXN_STATE") && d.after("sent again")
                && d.request().toString().contains("transactional=false")),
        row("Fetch sessions", d -> d.isError("Fetch", ANY, "FETCH_SESSION_ID_NOT_FOUND") && d.asked("same_connection", false)));
  }

  private static List<List<Known>> ofTransactions() {
    return List.of(
        row("A transactional batch without `acks=all` or its transactional id",
            d -> d.isError("Produce", ANY, "INVALID_REQUIRED_ACKS") && d.asked("acks", 1) && !d.asked("transactional_id", null),
            d -> d.isError("Produce", "TRANSACTIONAL_ID_AUTHORIZATION_FAILED", ANY) && d.after("no transactional id")),
        row("A transactional batch after a refused one",
            d -> d.isError("Produce", "OUT_OF_ORDER_SEQUENCE_NUMBER", "NONE") && d.asked("after_refusal", true)
                && !d.asked("transactional_id", null)),
        row("`InitProducerId` during a transaction",
            d -> d.isAt("InitProducerId (concurrent|producer_epoch)") && d.beside().has("concurrent", true)),
        row("A transaction whose first batch for a partition is refused",
            d -> d.isAt("DescribeTransactions .*") && d.asked("after_refusal", true)),
        row("`ListTransactions` with a duration",
            d -> d.is("ListTransactions .*", ".*state=Empty.*", "absent") && d.asked("duration_filter", 3_600_000)),
        row("`DescribeTransactions` after a topic is deleted",
            d -> d.is("DescribeTransactions .*topics(.partitions)?", ANY, "absent") && d.asked("after_deletion", true)),
        row("Stable offsets of all partitions",
            d -> d.is("OffsetFetch .*", "absent", ".*UNSTABLE_OFFSET_COMMIT.*") && d.asked("topics", null)),
        row("A plain offset commit after one in an open transaction",
            d -> d.isError("OffsetFetch", "UNSTABLE_OFFSET_COMMIT", "NONE") && d.asked("after_plain_commit", true)),
        row("A commit after an abort, as by the transaction's timeout",
            d -> d.isError("EndTxn", "INVALID_TXN_STATE", "PRODUCER_FENCED") && d.request().version() >= 5 && d.asked("committed", true)),
        row("`TxnOffsetCommit` that is refused",
            d -> d.isError("TxnOffsetCommit", "GROUP_ID_NOT_FOUND|STALE_MEMBER_EPOCH", "ILLEGAL_GENERATION") && d.request().version() >= 6,
            d -> d.isError("TxnOffsetCommit", ERROR, "COORDINATOR_(NOT_AVAILABLE|LOAD_IN_PROGRESS)") && d.after("later epoch")));
  }

  private static List<List<Known>> ofGroups() {
    return List.of(
        row("A group that never had members and has no offsets", d -> d.is("ListGroups groups", ".*protocol_type=}", "absent")),
        row("Descriptions of groups",
            d -> d.is("ConsumerGroupDescribe groups.members", "absent", ".*instance_id=[a-z]+-instance.*")
                && d.beside().has("group_state", "Stable") && d.beside().list("members").isEmpty(),
            d -> d.is("DescribeGroups groups.protocol_data", "", ANY) && !d.beside().has("group_state", "Stable"),
            d -> d.is("DescribeGroups groups.members.member_assignment", ANY, "") && d.beside().has("member_metadata", "")),
        row("A static classic member that restarts with other metadata", d -> d.isAt("JoinGroup .*") && d.after("restart with other metadata")),
        row("OffsetCommit before version 9 from members of the consumer protocol",
            d -> d.isError("OffsetCommit", "UNSUPPORTED_VERSION", ANY) && d.request().version() < 9),
        row("A commit with an earlier member epoch", d -> d.isError("(Txn)?OffsetCommit", "STALE_MEMBER_EPOCH|ILLEGAL_GENERATION", "NONE")
            && d.after("earlier epoch") && d.request().fields().list("topics").stream().mapToInt(t -> t.list("partitions").size()).sum() > 1),
        row("A heartbeat for a consumer group that does not exist",
            d -> d.isError("ConsumerGroupHeartbeat", "GROUP_ID_NOT_FOUND", "UNKNOWN_MEMBER_ID")),
        row("A static consumer whose response may have been lost",
            d -> d.isError("ConsumerGroupHeartbeat", "UNRELEASED_INSTANCE_ID", "NONE") && d.after("joins again"),
            d -> d.isError("ConsumerGroupHeartbeat", "FENCED_MEMBER_EPOCH", "NONE") && d.after("earlier epoch")
                && !d.asked("instance_id", null)),
        row("A consumer that joins without topics", d -> d.isAt("ConsumerGroupHeartbeat member_epoch") && d.after("no topics")),
        row("The `range` assignor of the server",
            d -> d.isAt("ConsumerGroupHeartbeat (assignment.*|member_epoch)|ConsumerGroupDescribe .*target_assignment.*")
                && d.asked("by_id", true)));
  }

  /** Whether an aborted transaction that only Kafka lists begins behind the batches of the answer. */
  private static boolean isBehindTheRecords(Difference d) {
    return d.kafka() instanceof Fields aborted
        && d.beside().list("records").stream().allMatch(batch -> batch.number("last_offset") < aborted.number("first_offset"));
  }
}
