package io.millrace.process;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.HistoryPage;
import io.millrace.client.HistoryQuery;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SendCondition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The event-sourced service of the production rehearsal. It loads an account from its history,
 * appends the next numbered event, and prints its journal. It has no state of its own, so it would
 * repeat the number of a lost event.
 */
public final class BankService {
  private static final String TOPIC = "accounts";
  private static final int ACCOUNTS = 10;
  private static final long INTERVAL_MS = 250;

  private BankService() {}

  /** The arguments are the settings of the connection, each as {@code NAME=VALUE}. */
  public static void main(String[] arguments) throws InterruptedException, ExecutionException {
    Map<String, String> settings = ShippingService.settings(arguments);
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    try (BlockingConsumer consumer = BlockingConsumer.open(settings);
        BlockingProducer producer = BlockingProducer.open(settings)) {
      for (int turn = 0; ; turn++) {
        String account = "account" + turn % ACCOUNTS;
        Callable<Void> request =
            () -> {
              if (Files.exists(Path.of("busy"))) {
                append(account, load(account, consumer), producer);
              }
              return null;
            };
        timer.schedule(request, INTERVAL_MS, TimeUnit.MILLISECONDS).get();
      }
    } catch (ExecutionException e) {
      System.out.println("failed " + e.getCause());
      throw e;
    } finally {
      timer.shutdown();
    }
  }

  private static List<ConsumerRecord> load(String account, BlockingConsumer consumer)
      throws InterruptedException {
    List<ConsumerRecord> events = new ArrayList<>();
    HistoryQuery query = HistoryQuery.of(TOPIC, account).fromEarliest().limit(1_000);
    while (true) {
      HistoryPage page = consumer.history(query);
      if (!page.gaps().isEmpty()) {
        throw new IllegalStateException(account + " has gaps: " + page.gaps());
      }
      for (ConsumerRecord event : page.records()) {
        String expected = nextEvent(account, events);
        if (!expected.equals(event.valueText())) {
          throw new IllegalStateException(
              "offset %s has %s, not %s".formatted(event.offset(), event.valueText(), expected));
        }
        events.add(event);
      }
      if (!page.hasMore()) {
        return events;
      }
      query = query.following(page);
    }
  }

  private static void append(String account, List<ConsumerRecord> events, BlockingProducer producer)
      throws InterruptedException {
    long version = events.isEmpty() ? SendCondition.ABSENT : events.get(events.size() - 1).offset();
    String event = nextEvent(account, events);
    boolean isWritten =
        producer
            .sendOnceIf(
                UUID.randomUUID().toString(),
                SendCondition.keyOffset(version),
                List.of(ProducerRecord.ofText(TOPIC, account, event)))
            .isWritten();
    // No other program writes to the account, so a conflict means a wrong history or key index.
    System.out.println(
        isWritten ? "sent " + event : "failed " + event + " conflicts at version " + version);
  }

  private static String nextEvent(String account, List<ConsumerRecord> events) {
    return account + "-" + events.size();
  }
}
