package beside;

import static org.apache.kafka.common.protocol.ApiKeys.*;

import java.util.List;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Sends seeded sequences of requests to Apache Kafka and to Millrace, and compares the answers.
 *
 * <pre>BesideKafka KAFKA_PORT MILLRACE_PORT FIRST_SEED SEEDS</pre>
 */
public final class BesideKafka {

  private static final int STEPS = 70;
  /** With so many seeds, every version of every request and every known difference comes up. */
  private static final int WHOLE_RUN = 500;
  /** These need a log-in, an application or another broker, or tell of the machine. */
  private static final Set<ApiKeys> LEFT_OUT =
      Set.of(SASL_HANDSHAKE, SASL_AUTHENTICATE, STREAMS_GROUP_HEARTBEAT, STREAMS_GROUP_DESCRIBE, WRITE_TXN_MARKERS, DESCRIBE_LOG_DIRS,
          SHARE_GROUP_HEARTBEAT, SHARE_GROUP_DESCRIBE, SHARE_FETCH, SHARE_ACKNOWLEDGE, DESCRIBE_SHARE_GROUP_OFFSETS,
          ALTER_SHARE_GROUP_OFFSETS, DELETE_SHARE_GROUP_OFFSETS, DESCRIBE_QUORUM, ALTER_REPLICA_LOG_DIRS,
          // Millrace only refuses these.
          CREATE_DELEGATION_TOKEN, RENEW_DELEGATION_TOKEN, EXPIRE_DELEGATION_TOKEN, DESCRIBE_DELEGATION_TOKEN, ADD_RAFT_VOTER, REMOVE_RAFT_VOTER,
          UNREGISTER_BROKER, INITIALIZE_SHARE_GROUP_STATE, READ_SHARE_GROUP_STATE, WRITE_SHARE_GROUP_STATE, DELETE_SHARE_GROUP_STATE,
          READ_SHARE_GROUP_STATE_SUMMARY);

  public static void main(String[] args) {
    int kafkaPort = Integer.parseInt(args[0]);
    int millracePort = Integer.parseInt(args[1]);
    long firstSeed = Long.parseLong(args[2]);
    int seeds = Integer.parseInt(args[3]);
    Report report = new Report(versions(kafkaPort), versions(millracePort));
    for (long seed = firstSeed; seed < firstSeed + seeds; seed++) {
      try (Sequence sequence = new Sequence(seed, kafkaPort, millracePort, report)) {
        run(sequence);
      }
    }
    System.exit(report.print(seeds >= WHOLE_RUN, LEFT_OUT) ? 0 : 1);
  }

  private static Fields versions(int port) {
    try (Broker broker = new Broker(port, "")) {
      broker.awaitCoordinators();
      return broker.ask(API_VERSIONS, 0);
    }
  }

  /** A sequence stays with a few subjects, so that it reaches states that take many requests. */
  private static void run(Sequence sequence) {
    TopicRequests topics = new TopicRequests(sequence);
    SettingRequests settings = new SettingRequests(sequence, topics);
    ReadRequests reads = new ReadRequests(sequence, topics);
    ClassicGroupRequests classic = new ClassicGroupRequests(sequence);
    ConsumerGroupRequests consumers = new ConsumerGroupRequests(sequence, topics);
    GroupRequests groups = new GroupRequests(sequence, topics, classic, consumers);
    WriteRequests writes = new WriteRequests(sequence, topics, groups);
    AccessRequests access = new AccessRequests(sequence);
    List<Runnable> subjects = sequence.anyOf(List.of(
        List.of(topics::draw, settings::draw),
        List.of(writes::plain, writes::plain, reads::draw, reads::draw),
        List.of(writes::plain, reads::draw, reads::draw, settings::ofTopic, topics::draw),
        List.of(writes::transactional, writes::transactional, writes::transactional, reads::draw),
        List.of(writes::transactional, writes::transactional, writes::transactional, groups::offsets, consumers::draw, classic::draw),
        List.of(classic::draw, classic::draw, groups::draw),
        List.of(consumers::draw, consumers::draw, groups::draw),
        List.of(consumers::draw, classic::draw, groups::draw, groups::offsets, writes::transactional, topics::draw),
        List.<Runnable>of(access::draw)));
    try {
      topics.begin();
      for (int step = 0; step < STEPS; step++) {
        sequence.anyOf(subjects).run();
      }
    } catch (Sequence.Diverged e) {
      return; // The report has the difference.
    } catch (RuntimeException e) {
      sequence.fail(e);
    }
  }
}
