package io.millrace.tier.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.tier.ObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The objects {@code owners/<n>}, each with the id of a cluster as a line of text. The one with the
 * largest number names the cluster that may write and delete. None is ever deleted.
 */
public final class Owners {
  private static final String FOLDER = "owners/";
  private static final Pattern NAME = Pattern.compile(FOLDER + "([1-9]\\d{0,8})");
  private static final int MAX_BYTES = 100;

  /**
   * An owner of the store.
   *
   * @param number from 1
   */
  public record Owner(int number, String clusterId) {}

  private Owners() {}

  static String nameOf(int number) {
    return FOLDER + number;
  }

  /** The present owner; empty if no cluster has used the store. */
  public static Optional<Owner> newest(ObjectStore store) throws IOException {
    NavigableSet<Integer> numbers = numbers(store);
    return numbers.isEmpty() ? Optional.empty() : Optional.of(read(store, numbers.last()));
  }

  /** All owners that the store has had, the present one first. */
  static List<Owner> all(ObjectStore store) throws IOException {
    List<Owner> owners = new ArrayList<>();
    for (int number : numbers(store).descendingSet()) {
      owners.add(read(store, number));
    }
    return owners;
  }

  private static NavigableSet<Integer> numbers(ObjectStore store) throws IOException {
    NavigableSet<Integer> numbers = new TreeSet<>();
    store.forEach(
        FOLDER,
        name -> {
          Matcher number = NAME.matcher(name);
          if (number.matches()) {
            numbers.add(Integer.valueOf(number.group(1)));
          }
        });
    return numbers;
  }

  /**
   * Claims a number unless a cluster has it; may be repeated.
   *
   * @return its owner, which is another cluster if that was faster
   */
  public static Owner claim(ObjectStore store, int number, String clusterId) throws IOException {
    byte[] line = (clusterId + "\n").getBytes(US_ASCII);
    return store.putIfAbsent(nameOf(number), ObjectStore.Content.of(line))
        ? new Owner(number, clusterId)
        : read(store, number);
  }

  private static Owner read(ObjectStore store, int number) throws IOException {
    try (InputStream in = store.get(nameOf(number))) {
      String line = new String(in.readNBytes(MAX_BYTES), US_ASCII).strip();
      if (!line.matches("[\\w-]+")) {
        throw new IOException(
            "the object " + nameOf(number) + " is corrupt: it is not a cluster id");
      }
      return new Owner(number, line);
    }
  }
}
