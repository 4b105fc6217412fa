package io.millrace.aging;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.Subscription;
import io.millrace.testing.Await;
import java.io.IOException;
import java.net.http.WebSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Applications that come once. Each has a new name for its user, topic, group and transactional id.
 * Users, topics and queues are deleted afterwards, and all else is left to expire.
 */
final class Visitors implements Pace.Application {
  /** A topic that stays, so that the visitors' producers and offsets outlive their own topics. */
  private static final TopicPartition GUESTBOOK = new TopicPartition("guestbook", 0);

  private static final String PREFIX = "visitor-";
  private static final Duration POLL = Duration.ofMillis(200);
  private static final List<String> VALUES = List.of("first", "second", "third", "last");
  private static final List<Map<String, String>> TOPIC_SETTINGS =
      List.of(
          Map.of(),
          Map.of("remote.storage.enable", "true"),
          Map.of("cleanup.policy", "compact", "key.index.enable", "true"));

  private final Login login;
  private final Tallies tallies;
  private int number;

  Visitors(Login login, Tallies tallies) throws IOException, InterruptedException {
    this.login = login;
    this.tallies = tallies;
    Cluster.createTopic(login, GUESTBOOK.topic());
  }

  @Override
  public void run(Pace pace) throws Exception {
    try (Admin admin = Admin.create(login.kafka())) {
      // A beat passes between invitation and visit, in which all nodes learn of the user.
      pace.next();
      for (Login visitor = invite(admin); pace.next(); visitor = invite(admin)) {
        write(visitor);
        switch (number % 5) {
          case 0 -> readByKafka(visitor, "classic");
          case 1 -> readByKafka(visitor, "consumer");
          case 2 -> work(visitor);
          default -> readAsStream(visitor, number % 5 == 3 ? Node.Port.HTTP : Node.Port.TCP);
        }
        watchAndVanish(visitor);
        tallies.count(Event.VISIT_COMPLETED);
        deleteEarlier(admin);
        countExpired(admin);
      }
    }
  }

  private Login invite(Admin admin) throws Exception {
    String name = PREFIX + ++number;
    Login visitor = new Login(name, name + "-secret", Cluster.NODES);
    ScramCredentialInfo info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
    admin
        .alterUserScramCredentials(
            List.of(new UserScramCredentialUpsertion(name, info, visitor.password())))
        .all()
        .get();
    admin.createAcls(rights(name)).all().get();
    NewTopic topic =
        new NewTopic(name, 1, (short) -1)
            .configs(TOPIC_SETTINGS.get(number % TOPIC_SETTINGS.size()));
    admin.createTopics(List.of(topic)).all().get();
    return visitor;
  }

  private static List<AclBinding> rights(String name) {
    AccessControlEntry all =
        new AccessControlEntry("User:" + name, "*", AclOperation.ALL, AclPermissionType.ALLOW);
    return Stream.of(
            new ResourcePattern(ResourceType.TOPIC, GUESTBOOK.topic(), PatternType.LITERAL),
            new ResourcePattern(ResourceType.TOPIC, name, PatternType.LITERAL),
            new ResourcePattern(ResourceType.GROUP, name, PatternType.LITERAL),
            new ResourcePattern(ResourceType.TRANSACTIONAL_ID, name, PatternType.LITERAL))
        .map(resource -> new AclBinding(resource, all))
        .toList();
  }

  private void write(Login visitor) throws Exception {
    String name = visitor.user();
    ProducerRecord<String, String> greeting = new ProducerRecord<>(GUESTBOOK.topic(), 0, "", name);
    KafkaProducer<String, String> producer =
        visitor.producer("transactional.id", name, "transaction.timeout.ms", "20000");
    try {
      producer.initTransactions();
      producer.beginTransaction();
      VALUES.forEach(value -> producer.send(new ProducerRecord<>(name, value, value)));
      producer.send(greeting);
      producer.commitTransaction();
      if (number % 4 == 0) {
        producer.beginTransaction();
        producer.send(greeting).get();
        tallies.count(Event.TRANSACTION_ABANDONED);
      }
    } finally {
      producer.close(Duration.ZERO); // With more time, it would abort its transaction.
    }
  }

  private static void readByKafka(Login visitor, String protocol) throws Exception {
    try (KafkaConsumer<String, String> consumer =
        visitor.consumer("group.id", visitor.user(), "group.protocol", protocol)) {
      consumer.subscribe(List.of(visitor.user()));
      expectValues(visitor, () -> values(consumer.poll(POLL)));
      consumer.commitSync();
      consumer.commitSync(Map.of(GUESTBOOK, new OffsetAndMetadata(0)));
    }
  }

  private static void work(Login visitor) throws Exception {
    try (KafkaShareConsumer<String, String> worker = visitor.worker(visitor.user())) {
      worker.subscribe(List.of(visitor.user()));
      expectValues(visitor, () -> values(worker.poll(POLL)));
      worker.commitSync();
    }
  }

  private static void readAsStream(Login visitor, Node.Port port) throws Exception {
    try (BlockingConsumer consumer =
        BlockingConsumer.open(
            visitor.stream(port, "group.id", visitor.user(), "auto.offset.reset", "earliest"))) {
      consumer.subscribe(Subscription.topics(visitor.user()));
      expectValues(
          visitor, () -> consumer.poll(POLL).stream().map(ConsumerRecord::valueText).toList());
      consumer.commit();
    }
  }

  private static List<String> values(ConsumerRecords<String, String> records) {
    List<String> values = new ArrayList<>();
    records.forEach(each -> values.add(each.value()));
    return values;
  }

  private static void expectValues(Login visitor, Callable<List<String>> poll) throws Exception {
    List<String> read = new ArrayList<>();
    Instant deadline = Instant.now().plus(Await.LIMIT);
    while (read.size() < VALUES.size() && Instant.now().isBefore(deadline)) {
      read.addAll(poll.call());
    }
    if (!read.equals(VALUES)) {
      throw new AssertionError(visitor.user() + " has read " + read + ", expected " + VALUES);
    }
  }

  /** Follows the guestbook as a web page does, and drops the connection without a word. */
  private static void watchAndVanish(Login visitor) throws Exception {
    CompletableFuture<Void> served = new CompletableFuture<>();
    WebSocket.Listener page =
        new WebSocket.Listener() {
          @Override
          public CompletionStage<?> onText(WebSocket socket, CharSequence text, boolean isLast) {
            if (text.toString().contains(PREFIX)) {
              served.complete(null);
            }
            return WebSocket.Listener.super.onText(socket, text, isLast);
          }
        };
    WebSocket socket = visitor.webSocket("/v1/topics/guestbook?from=earliest", page);
    try {
      served.get(30, TimeUnit.SECONDS);
    } finally {
      socket.abort();
    }
  }

  /** Goes by what the cluster lists, so that a visit that has failed leaves nothing either. */
  private void deleteEarlier(Admin admin) throws Exception {
    for (String topic : earlier(admin.listTopics().names().get().stream())) {
      admin.deleteTopics(List.of(topic)).all().get();
      tallies.count(Event.TOPIC_DELETED);
    }
    for (String user : earlier(admin.describeUserScramCredentials().users().get().stream())) {
      admin.deleteAcls(rights(user).stream().map(AclBinding::toFilter).toList()).all().get();
      admin
          .alterUserScramCredentials(
              List.of(new UserScramCredentialDeletion(user, ScramMechanism.SCRAM_SHA_256)))
          .all()
          .get();
      tallies.count(Event.USER_DELETED);
    }
    ListGroupsOptions idle =
        ListGroupsOptions.forShareGroups().inGroupStates(Set.of(GroupState.EMPTY));
    for (String queue : earlier(groups(admin, idle))) {
      admin.deleteShareGroups(List.of(queue)).all().get();
      tallies.count(Event.QUEUE_DELETED);
    }
  }

  /** The last two visitors' things stay, so that their tiered topics get into a backup. */
  private List<String> earlier(Stream<String> names) {
    return names
        .filter(name -> name.startsWith(PREFIX))
        .filter(name -> Integer.parseInt(name.substring(PREFIX.length())) < number - 1)
        .toList();
  }

  private static Stream<String> groups(Admin admin, ListGroupsOptions which) throws Exception {
    return admin.listGroups(which).all().get().stream().map(GroupListing::groupId);
  }

  private void countExpired(Admin admin) throws Exception {
    tallies.countGone(
        Event.GROUP_EXPIRED, groups(admin, ListGroupsOptions.forConsumerGroups()).toList());
    tallies.countGone(
        Event.TRANSACTIONAL_ID_EXPIRED,
        admin.listTransactions().all().get().stream()
            .map(TransactionListing::transactionalId)
            .toList());
    List<ProducerState> producers =
        admin.describeProducers(List.of(GUESTBOOK)).all().get().get(GUESTBOOK).activeProducers();
    tallies.countGone(
        Event.PRODUCER_EXPIRED, producers.stream().map(ProducerState::producerId).toList());
  }
}
