import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The check of what the workers of {@link QueueLoad} did: QueueHistory FOLDER RECORDS ORDER. Exits with 1 if a rule is broken, or if it
 * overlooks a fault that it plants in a part of the history. A worker's file has three lines for each poll, unless it was killed between
 * them. Times are of the monotonic clock, which the processes of a machine share.
 *
 * <pre>
 * got ASKED GOT NUMBER:PARTITION:DELIVERY_COUNT...   the locks began between the two times
 * done TIME                                          the acknowledgements are sent after this
 * confirmed TIME PARTITION...                        those of these partitions have succeeded
 * </pre>
 */
final class QueueHistory {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long LOCK_NANOS = QueueLoad.LOCK_MS * 1_000_000L;
  private static final int SHOWN = 5;

  private enum Fault { NOT_ACCEPTED, TWO_ON_ONE_LOCK, GIVEN_AFTER_ACCEPTED, TWO_ON_ONE_KEY, OUT_OF_ORDER }

  private record Delivery(String worker, int number, int count, long asked, long got, long done, long confirmed) {
    /** The time until which the worker was at work and its lock ran, for certain. */
    long heldUntil() {
      return Math.min(done == NEVER ? got : done, asked + LOCK_NANOS);
    }

    boolean isAccepted() {
      return done != NEVER && !QueueLoad.isReleased(number, count);
    }

    Delivery again(int nextCount, long time) {
      return new Delivery("planted", number, nextCount, time, time, time + 1, time + 2);
    }
  }

  private final boolean isOrdered;
  private final Map<Fault, List<String>> faults = new EnumMap<>(Fault.class);

  private QueueHistory(boolean isOrdered) {
    this.isOrdered = isOrdered;
  }

  public static void main(String[] args) throws IOException {
    List<Delivery> all = new ArrayList<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of(args[0]), "*.history")) {
      for (Path file : files) {
        read(file, all);
      }
    }
    int records = Integer.parseInt(args[1]);
    boolean isOrdered = args[2].equals("key");
    Map<Integer, List<Delivery>> byKey = all.stream().collect(Collectors.groupingBy(each -> QueueLoad.keyOf(each.number())));
    QueueHistory history = new QueueHistory(isOrdered);
    Map<Integer, List<Integer>> numbers = IntStream.range(0, records).boxed().collect(Collectors.groupingBy(QueueLoad::keyOf));
    numbers.forEach((key, ofKey) -> history.check(ofKey, byKey.getOrDefault(key, List.of())));
    System.out.printf(Locale.ROOT, "%,d records, %,d deliveries to %d workers; %,d held at a worker's death, %,d not confirmed%n", records,
        all.size(), all.stream().map(Delivery::worker).distinct().count(), all.stream().filter(each -> each.done() == NEVER).count(),
        all.stream().filter(each -> each.done() != NEVER && each.confirmed() == NEVER).count());
    history.faults.forEach((fault, cases) -> {
      System.out.println(fault + ": " + cases.size());
      cases.stream().limit(SHOWN).forEach(each -> System.out.println("  " + each));
    });
    QueueClients.require(history.faults.isEmpty(), "the history breaks " + history.faults.keySet());
    new QueueHistory(isOrdered).findPlantedFaults(numbers.get(1), byKey.get(1));
  }

  private static void read(Path file, List<Delivery> into) throws IOException {
    String text = Files.readString(file);
    List<String[]> lines = text.substring(0, text.lastIndexOf('\n') + 1).lines().map(line -> line.split(" ")).toList();
    String worker = file.getFileName().toString();
    for (int i = 0; i < lines.size(); i += 3) {
      String[] got = lines.get(i);
      long done = i + 1 < lines.size() ? Long.parseLong(lines.get(i + 1)[1]) : NEVER;
      List<String> confirmed = i + 2 < lines.size() ? Arrays.asList(lines.get(i + 2)) : List.of();
      for (int word = 3; word < got.length; word++) {
        String[] parts = got[word].split(":");
        into.add(new Delivery(worker, Integer.parseInt(parts[0]), Integer.parseInt(parts[2]), Long.parseLong(got[1]),
            Long.parseLong(got[2]), done, confirmed.contains(parts[1]) ? Long.parseLong(confirmed.get(1)) : NEVER));
      }
    }
  }

  /** Checks the deliveries of one key, whose records have these numbers in the order of their partition. */
  private void check(List<Integer> numbers, List<Delivery> deliveries) {
    Map<Integer, List<Delivery>> byNumber = deliveries.stream().sorted(Comparator.comparingInt(Delivery::count))
        .collect(Collectors.groupingBy(Delivery::number, TreeMap::new, Collectors.toList()));
    Delivery before = null;
    for (int number : numbers) {
      List<Delivery> ofRecord = byNumber.getOrDefault(number, List.of());
      Delivery last = ofRecord.isEmpty() ? null : ofRecord.get(ofRecord.size() - 1);
      if (last == null || !last.isAccepted()) {
        note(Fault.NOT_ACCEPTED, number, ofRecord);
        continue;
      }
      checkLocks(ofRecord);
      for (Delivery each : ofRecord) {
        if (isOrdered && before != null && each.got() < before.done()) {
          note(each.got() >= before.got() && each.got() < before.heldUntil() ? Fault.TWO_ON_ONE_KEY : Fault.OUT_OF_ORDER, before, each);
        }
      }
      before = last;
    }
  }

  private void checkLocks(List<Delivery> ofRecord) {
    for (int i = 0; i < ofRecord.size(); i++) {
      Delivery earlier = ofRecord.get(i);
      for (Delivery later : ofRecord.subList(i + 1, ofRecord.size())) {
        if (later.count() == earlier.count() || later.got() < earlier.heldUntil()) {
          note(Fault.TWO_ON_ONE_LOCK, earlier, later);
        } else if (earlier.isAccepted() && earlier.confirmed() < Math.max(earlier.asked() + LOCK_NANOS, later.asked())) {
          // After its lock, a worker's acknowledgement also succeeds if another one has finished the record.
          note(Fault.GIVEN_AFTER_ACCEPTED, earlier, later);
        }
      }
    }
  }

  private void note(Fault fault, Object first, Object second) {
    faults.computeIfAbsent(fault, none -> new ArrayList<>()).add(first + " and " + second);
  }

  /** Plants each fault in the deliveries of one key, at a record that was accepted within its lock. */
  private void findPlantedFaults(List<Integer> numbers, List<Delivery> deliveries) {
    int lastNumber = numbers.get(numbers.size() - 1);
    Delivery one = deliveries.stream()
        .filter(each -> each.isAccepted() && each.confirmed() < each.asked() + LOCK_NANOS && each.number() != lastNumber)
        .findFirst().orElseThrow();
    Delivery next = deliveries.stream().filter(each -> each.number() > one.number()).min(Comparator.comparingInt(Delivery::number)).orElseThrow();
    Map<Fault, Consumer<List<Delivery>>> plants = new EnumMap<>(Fault.class);
    plants.put(Fault.NOT_ACCEPTED, changed -> changed.remove(one));
    plants.put(Fault.TWO_ON_ONE_LOCK, changed -> changed.add(one.again(one.count() + 1, one.got() + 1)));
    plants.put(Fault.GIVEN_AFTER_ACCEPTED, changed -> changed.add(one.again(one.count() + 1, one.confirmed() + 1)));
    if (isOrdered) {
      plants.put(Fault.TWO_ON_ONE_KEY, changed -> changed.set(changed.indexOf(next), next.again(next.count(), one.got() + 1)));
      plants.put(Fault.OUT_OF_ORDER, changed -> changed.set(changed.indexOf(next), next.again(next.count(), one.got() - 1)));
    }
    plants.forEach((fault, plant) -> {
      List<Delivery> changed = new ArrayList<>(deliveries);
      plant.accept(changed);
      faults.clear();
      check(numbers, changed);
      QueueClients.require(faults.containsKey(fault), "the check overlooks a planted " + fault);
    });
    System.out.println("no rule is broken; the check finds each planted fault: " + plants.keySet());
  }
}
