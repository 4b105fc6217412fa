import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.GroupWorker;
import io.millrace.client.HistoryPage;
import io.millrace.client.HistoryQuery;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SendCondition;
import java.util.List;
import java.util.Map;

/**
 * Bank accounts by event sourcing. Each event is an amount, and its key is the account. The guide
 * docs/build/event-sourcing.md creates the topic and runs this.
 */
public record Accounts(BlockingConsumer consumer, BlockingProducer producer) {
  private static final String TOPIC = "accounts";
  private static final int MAX_ATTEMPTS = 20;

  /**
   * The state of an account.
   *
   * @param version the offset of its last event; ABSENT if the account does not exist
   */
  record Account(String id, long balance, long version) {}

  Account load(String id) throws InterruptedException {
    HistoryQuery query = HistoryQuery.of(TOPIC, id).fromEarliest().limit(1_000);
    long balance = 0;
    long version = SendCondition.ABSENT;
    while (true) {
      HistoryPage page = consumer.history(query);
      if (!page.gaps().isEmpty()) {
        throw new IllegalStateException("events may be missing: " + page.gaps());
      }
      for (ConsumerRecord event : page.records()) {
        boolean isTombstone = event.value() == null;
        balance = isTombstone ? 0 : balance + Long.parseLong(event.valueText());
        version = isTombstone ? SendCondition.ABSENT : event.offset();
      }
      if (!page.hasMore()) {
        return new Account(id, balance, version);
      }
      query = query.following(page);
    }
  }

  /** Deposits or withdraws; false if the balance is too low. */
  boolean book(Account loaded, long amount) throws InterruptedException {
    Account account = loaded;
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      if (account.balance() + amount < 0) {
        return false;
      }
      var event = ProducerRecord.ofText(TOPIC, account.id(), Long.toString(amount));
      if (producer.sendIf(SendCondition.keyOffset(account.version()), List.of(event)).isWritten()) {
        return true;
      }
      System.out.println("conflict, loading the account again");
      account = load(account.id());
    }
    throw new IllegalStateException("account " + account.id() + " is too busy; try again");
  }

  /** Keeps each account's balance in a table. The group has the table's name. */
  GroupWorker project(String address, String table) throws InterruptedException {
    var settings =
        Map.of("bootstrap.servers", address, "group.id", table, "auto.offset.reset", "earliest");
    return GroupWorker.start(
        settings,
        List.of(TOPIC),
        event -> {
          if (event.key() != null) {
            Account account = load(event.keyText());
            boolean exists = account.version() != SendCondition.ABSENT;
            String row = exists ? Long.toString(account.balance()) : null;
            producer.send(ProducerRecord.ofText(table, account.id(), row)).get();
          }
        });
  }

  /** The optional arguments are the broker's address, and the table of a read model to run. */
  public static void main(String[] arguments) throws InterruptedException {
    String address = arguments.length > 0 ? arguments[0] : "127.0.0.1:7070";
    try (var consumer = BlockingConsumer.open(Map.of("bootstrap.servers", address));
        var producer = BlockingProducer.open(Map.of("bootstrap.servers", address))) {
      Accounts accounts = new Accounts(consumer, producer);
      if (arguments.length > 1) {
        accounts.project(address, arguments[1]).await();
        return;
      }
      accounts.book(accounts.load("ann"), 100);

      // Three requests have loaded the account at the same time.
      Account seenByAll = accounts.load("ann");
      for (long amount : List.of(70, 20, 50)) {
        boolean isBooked = accounts.book(seenByAll, -amount);
        System.out.println("withdraw " + amount + ": " + (isBooked ? "done" : "refused"));
      }
      System.out.println("balance: " + accounts.load("ann").balance());
    }
  }
}
