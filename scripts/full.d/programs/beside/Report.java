package beside;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;

/** The outcome of all sequences: the versions that were sent, the known differences that showed, and the faults. */
final class Report {

  private record Fault(String text, long seed, List<String> history) {}

  private final Map<ApiKeys, List<Integer>> versions = new EnumMap<>(ApiKeys.class);
  private final Set<String> sent = new HashSet<>();
  private final Set<String> seen = new HashSet<>();
  /** The fault with the shortest history of each kind. */
  private final Map<String, Fault> faults = new TreeMap<>();
  private long requests;

  /** The arguments are the brokers' answers to ApiVersions. */
  Report(Fields kafka, Fields millrace) {
    for (Fields ours : millrace.list("api_keys")) {
      ApiKeys api = ApiKeys.forId((int) ours.number("api_key"));
      kafka.list("api_keys").stream().filter(theirs -> theirs.number("api_key") == api.id).forEach(theirs ->
          versions.put(api, IntStream.rangeClosed(Math.max(api.oldestVersion(), (int) ours.number("min_version")),
              (int) Math.min(ours.number("max_version"), theirs.number("max_version"))).boxed().toList()));
    }
  }

  List<Integer> versions(ApiKeys api) {
    return versions.get(api);
  }

  void count(Request request) {
    requests++;
    sent.add(request.api().name + " v" + request.version());
  }

  void judge(Difference difference, long seed, List<String> history) {
    Optional<KnownDifferences.Known> known = KnownDifferences.ALL.stream().filter(each -> each.test().test(difference)).findFirst();
    known.map(KnownDifferences.Known::row).ifPresentOrElse(seen::add, () -> fail(kind(difference), difference.toString(), seed, history));
  }

  private static String kind(Difference difference) {
    boolean isError = difference.path().endsWith("error_code");
    return difference.place() + (isError ? " " + difference.kafka() + " " + difference.millrace() : "")
        + ", mistake: " + difference.request().fields().getOrDefault("mistake", "none");
  }

  void fail(String kind, String text, long seed, List<String> history) {
    faults.merge(kind, new Fault(text, seed, List.copyOf(history)), (a, b) -> a.history().size() <= b.history().size() ? a : b);
  }

  /**
   * Prints the outcome; returns whether all is well.
   *
   * @param isWhole whether so many sequences ran that every version and every known difference must have come up
   */
  boolean print(boolean isWhole, Set<ApiKeys> leftOut) {
    faults.forEach((kind, fault) -> {
      System.out.println("FAILED  seed " + fault.seed() + ": " + kind + "\n  The requests, each with Kafka's answer:");
      fault.history().forEach(line -> System.out.println("  " + line));
      System.out.println("  => " + fault.text());
    });
    List<String> rows = KnownDifferences.ALL.stream().map(KnownDifferences.Known::row).distinct().toList();
    List<String> gaps = new ArrayList<>();
    if (isWhole) {
      versions.forEach((api, all) -> all.stream().map(version -> api.name + " v" + version)
          .filter(name -> !leftOut.contains(api) && !sent.contains(name)).forEach(name -> gaps.add("never sent: " + name)));
      rows.stream().filter(row -> !seen.contains(row)).forEach(row -> gaps.add("no longer differs: " + row));
    }
    gaps.forEach(gap -> System.out.println("FAILED  " + gap));
    System.out.printf("%d requests in %d versions of requests: %d kinds of fault, %d of %d known differences%n",
        requests, sent.size(), faults.size(), seen.size(), rows.size());
    return faults.isEmpty() && gaps.isEmpty();
  }
}
