import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;

/** Times in nanoseconds, as many as are put in; one thread adds while another moves them. */
final class Latencies {
  private long[] nanos = new long[1 << 16];
  private int count;

  synchronized void add(long value) {
    if (count == nanos.length) {
      nanos = Arrays.copyOf(nanos, 2 * count);
    }
    nanos[count++] = value;
  }

  void addAll(Latencies others) {
    for (int i = 0; i < others.count; i++) {
      add(others.nanos[i]);
    }
  }

  synchronized void moveTo(Latencies target) {
    target.addAll(this);
    count = 0;
  }

  /** Those from one position up to another, in the order in which they were put in. */
  Latencies range(int first, int end) {
    Objects.checkFromToIndex(first, end, count);
    Latencies range = new Latencies();
    Arrays.stream(nanos, first, end).forEach(range::add);
    return range;
  }

  int count() {
    return count;
  }

  /** "p50 p99 p99.9" in milliseconds, "- - -" if there are none. */
  String percentiles() {
    if (count == 0) {
      return "- - -";
    }
    Arrays.sort(nanos, 0, count);
    return String.format(Locale.ROOT, "%.2f %.2f %.2f", at(0.5), at(0.99), at(0.999));
  }

  private double at(double share) {
    return nanos[(int) (share * (count - 1))] / 1e6;
  }
}
