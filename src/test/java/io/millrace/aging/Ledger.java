package io.millrace.aging;

import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/** The numbered records of one writer, and what each reader has seen of them. Thread-safe. */
final class Ledger {
  /** The value of records in transactions that are aborted. */
  static final String ABORTED = "aborted";

  private final Journal findings;
  private final String padding;
  private final BitSet acknowledged = new BitSet();
  private int sent;

  Ledger(Journal findings, int paddingBytes) {
    this.findings = findings;
    this.padding = " " + "x".repeat(paddingBytes);
  }

  /** New values, each to be sent once, in this order and to its {@link #partition}. */
  synchronized List<String> next(int count) {
    sent += count;
    return IntStream.range(sent - count, sent).mapToObj(number -> number + padding).toList();
  }

  static int partition(String value) {
    return number(value) % Cluster.PARTITIONS;
  }

  static int number(String value) {
    return Integer.parseInt(value.substring(0, value.indexOf(' ')));
  }

  synchronized void acknowledge(List<String> values) {
    values.forEach(value -> acknowledged.set(number(value)));
  }

  /** An application that must get every acknowledged record. */
  final class Reader {
    private final String name;
    private final BitSet seen = new BitSet();
    private final int[] leastNext = new int[Cluster.PARTITIONS];

    Reader(String name) {
      this.name = name;
    }

    String name() {
      return name;
    }

    /** Notes a record that must come once, and in the order of its partition. */
    void seeInOrder(String value) {
      synchronized (Ledger.this) {
        if (see(value)) {
          int least = leastNext[partition(value)];
          if (number(value) < least) {
            findings.add(name, "got " + number(value) + " after " + (least - 1));
          }
          leastNext[partition(value)] = number(value) + 1;
        }
      }
    }

    /** Notes a record that may come again; false if it should never have come. */
    boolean see(String value) {
      synchronized (Ledger.this) {
        if (!value.endsWith(padding) || number(value) >= sent) {
          findings.add(name, "got a record that was never committed: " + value);
          return false;
        }
        seen.set(number(value));
        return true;
      }
    }

    int read() {
      synchronized (Ledger.this) {
        return seen.cardinality();
      }
    }

    long missing() {
      synchronized (Ledger.this) {
        return acknowledged.stream().filter(number -> !seen.get(number)).count();
      }
    }
  }
}
