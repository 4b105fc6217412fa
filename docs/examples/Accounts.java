import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.HistoryPage;
import io.millrace.client.HistoryQuery;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SendCondition;
import java.util.List;
import java.util.Map;

/**
 * Bank accounts by event sourcing. Each event is an amount, and its key is the account. The guide
 * docs/event-sourcing.md creates the topic and runs this.
 */
public record Accounts(BlockingConsumer consumer, BlockingProducer producer) {
  private static final String TOPIC = "accounts";

  /**
   * The state of an account.
   *
   * @param version the offset of its last event
   * @param cursor where to continue loading; null for the beginning
   */
  record Account(String id, long balance, long version, String cursor) {}

  Account load(String id) throws InterruptedException {
    return load(new Account(id, 0, SendCondition.ABSENT, null));
  }

  /** Adds the events that the account has not seen yet. */
  Account load(Account known) throws InterruptedException {
    HistoryQuery query = HistoryQuery.of(TOPIC, known.id()).limit(1_000);
    query = known.cursor() == null ? query.fromEarliest() : query.after(known.cursor());
    long balance = known.balance();
    long version = known.version();
    while (true) {
      HistoryPage page = consumer.history(query);
      if (!page.gaps().isEmpty()) {
        throw new IllegalStateException("events may be missing: " + page.gaps());
      }
      for (ConsumerRecord event : page.records()) {
        balance += Long.parseLong(event.valueText());
        version = event.offset();
      }
      if (!page.hasMore()) {
        return new Account(known.id(), balance, version, page.next());
      }
      query = query.following(page);
    }
  }

  /** Deposits or withdraws; false if the balance is too low. */
  boolean book(Account loaded, long amount) throws InterruptedException {
    for (Account account = loaded; account.balance() + amount >= 0; account = load(account)) {
      var event = ProducerRecord.ofText(TOPIC, account.id(), Long.toString(amount));
      if (producer.sendIf(SendCondition.keyOffset(account.version()), List.of(event)).isWritten()) {
        return true;
      }
      System.out.println("conflict, loading the new events");
    }
    return false;
  }

  public static void main(String[] arguments) throws InterruptedException {
    String address = arguments.length > 0 ? arguments[0] : "127.0.0.1:7070";
    try (var consumer = BlockingConsumer.open(Map.of("bootstrap.servers", address));
        var producer = BlockingProducer.open(Map.of("bootstrap.servers", address))) {
      Accounts accounts = new Accounts(consumer, producer);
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
