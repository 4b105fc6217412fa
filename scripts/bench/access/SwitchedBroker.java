import io.millrace.Main;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Scanner;
import java.util.Set;

/**
 * A broker whose access control is switched on and off ten times a second: what it costs is less
 * than the difference between two runs of the same JVM. For each number on standard input, it
 * measures so many seconds, and prints the CPU time for a byte with access control on as a ratio to
 * that with it off: of all, then of each tenth. Then access control stays on.
 *
 * <p>Only what this machine sends to itself counts as bytes, and the compiler of the JVM not as CPU
 * time.
 */
final class SwitchedBroker {
  private static final int TENTHS = 10;
  private static final int SWITCH_MS = 100;

  private final CpuTime time = new CpuTime("self", "measuring");
  private final List<Object> switches = new ArrayList<>();
  private final Field mode;
  private final Object[] modes = new Object[2];

  private SwitchedBroker() throws ReflectiveOperationException {
    Class<?> control = Class.forName("io.millrace.endpoint.access.AccessControl");
    mode = control.getDeclaredField("mode");
    mode.setAccessible(true);
    modes[0] = modeOf("OPEN");
    modes[1] = modeOf("ENFORCE");
    find(control);
  }

  public static void main(String[] arguments) {
    Thread measuring = new Thread(SwitchedBroker::measure, "measuring");
    measuring.setDaemon(true);
    measuring.start();
    Main.main(arguments);
  }

  private static void measure() {
    try (Scanner seconds = new Scanner(System.in)) {
      SwitchedBroker broker = null;
      while (seconds.hasNextInt()) {
        int pairs = seconds.nextInt() * 1_000 / SWITCH_MS / 2;
        broker = broker == null ? new SwitchedBroker() : broker;
        broker.measure(pairs);
      }
    } catch (ReflectiveOperationException | IOException | InterruptedException e) {
      e.printStackTrace();
      System.exit(1);
    }
  }

  private void measure(int pairs) throws IOException, IllegalAccessException, InterruptedException {
    double[][] cpu = new double[2][TENTHS];
    double[][] bytes = new double[2][TENTHS];
    for (int i = 0; i < 2 * pairs; i++) {
      int on = (i + i / 2) % 2; // Each goes first in every other pair.
      switchTo(modes[on]);
      long cpuBefore = time.nanos();
      long bytesBefore = bytes();
      Thread.sleep(SWITCH_MS);
      cpu[on][i * TENTHS / 2 / pairs] += time.nanos() - cpuBefore;
      bytes[on][i * TENTHS / 2 / pairs] += bytes() - bytesBefore;
    }
    switchTo(modes[1]);
    StringBuilder result = new StringBuilder("RESULT ");
    result.append(format(ratio(sum(cpu[1]), sum(bytes[1]), sum(cpu[0]), sum(bytes[0]))));
    for (int i = 0; i < TENTHS; i++) {
      result.append(' ').append(format(ratio(cpu[1][i], bytes[1][i], cpu[0][i], bytes[0][i])));
    }
    System.out.println(result);
  }

  private void switchTo(Object next) throws IllegalAccessException {
    for (Object each : switches) {
      mode.set(each, next);
    }
  }

  private static double ratio(double cpuOn, double bytesOn, double cpuOff, double bytesOff) {
    return cpuOn / bytesOn / (cpuOff / bytesOff);
  }

  private static double sum(double[] values) {
    double sum = 0;
    for (double value : values) {
      sum += value;
    }
    return sum;
  }

  private static String format(double ratio) {
    return String.format(Locale.ROOT, "%.3f", ratio);
  }

  private static long bytes() throws IOException {
    for (String line : Files.readAllLines(Path.of("/proc/net/dev"))) {
      if (line.strip().startsWith("lo:")) {
        return Long.parseLong(line.strip().split("\\s+")[1]);
      }
    }
    throw new IOException("there is no loopback interface");
  }

  private Object modeOf(String name) {
    for (Object each : mode.getType().getEnumConstants()) {
      if (((Enum<?>) each).name().equals(name)) {
        return each;
      }
    }
    throw new IllegalStateException("no mode " + name);
  }

  /** The objects of a class, of which each event loop has its own, wherever threads lead to. */
  private void find(Class<?> wanted) throws IllegalAccessException {
    Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    Deque<Object> waiting = new ArrayDeque<>(Thread.getAllStackTraces().keySet());
    while (!waiting.isEmpty()) {
      Object next = waiting.poll();
      if (!seen.add(next)) {
        continue;
      }
      if (wanted.isInstance(next)) {
        switches.add(next);
      }
      if (next instanceof Object[] array) {
        for (Object element : array) {
          if (element != null) {
            waiting.add(element);
          }
        }
      } else if (!(next instanceof Class)) {
        addFields(next, waiting);
      }
    }
    if (switches.isEmpty()) {
      throw new IllegalStateException("found no " + wanted.getName());
    }
  }

  private static void addFields(Object object, Deque<Object> waiting)
      throws IllegalAccessException {
    for (Class<?> type = object.getClass(); type != null; type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (Modifier.isStatic(field.getModifiers()) || field.getType().isPrimitive()) {
          continue;
        }
        try {
          field.setAccessible(true);
        } catch (InaccessibleObjectException e) {
          // Of a part of the JDK that is closed, and leads to no broker.
          continue;
        }
        Object value = field.get(object);
        if (value != null) {
          waiting.add(value);
        }
      }
    }
  }
}
