package io.millrace.testing;

import io.netty.util.ResourceLeakDetector;
import io.netty.util.ResourceLeakTracker;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Netty's leak detector, which keeps what it finds for {@link LeakCheck}. The JVM of the tests
 * names it in {@code io.netty.customResourceLeakDetector}, so that it is there before the first
 * buffer, whichever test comes first.
 *
 * <p>Threading: any thread.
 *
 * @param <T> what may leak
 */
public final class LeakRecorder<T> extends ResourceLeakDetector<T> {

  /** In the trace of a buffer that Netty keeps in a constant, and never releases. */
  private static final String CONSTANT = "LeakPresenceDetector.staticInitializer";

  private static final Queue<String> FOUND = new ConcurrentLinkedQueue<>();
  private static final Queue<Set<?>> UNRELEASED = new ConcurrentLinkedQueue<>();
  private static final AtomicBoolean HAS_TRACKED = new AtomicBoolean();

  /** Called by Netty for each kind of resource. */
  public LeakRecorder(Class<?> resourceType, int samplingInterval) {
    super(resourceType, samplingInterval);
    UNRELEASED.add(unreleased());
  }

  /**
   * The constructor of older releases, which Netty looks for first and complains of if it is not
   * there.
   */
  public LeakRecorder(Class<?> resourceType, int samplingInterval, long unused) {
    this(resourceType, samplingInterval);
  }

  /** What was found since the last call. */
  static List<String> takeFound() {
    List<String> taken = new ArrayList<>();
    for (String leak = FOUND.poll(); leak != null; leak = FOUND.poll()) {
      taken.add(leak);
    }
    return taken;
  }

  /** Whether a resource was made since the last call. */
  static boolean takeHasTracked() {
    return HAS_TRACKED.getAndSet(false);
  }

  /** Whether a resource is neither released nor reported, and so could turn out to be lost. */
  static boolean hasUnreleased() {
    return !UNRELEASED.stream().flatMap(Set::stream).allMatch(LeakRecorder::isConstant);
  }

  private static boolean isConstant(Object tracker) {
    try {
      return tracker.toString().contains(CONSTANT);
    } catch (NegativeArraySizeException releasedMeanwhile) {
      return false; // Netty cannot describe a closed tracker, and that of a constant never closes.
    }
  }

  /** Netty's own set of these, for which it has no accessor. */
  private Set<?> unreleased() {
    try {
      Field trackers = ResourceLeakDetector.class.getDeclaredField("allLeaks");
      trackers.setAccessible(true);
      return (Set<?>) trackers.get(this);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this release of Netty keeps its trackers elsewhere", e);
    }
  }

  @Override
  public ResourceLeakTracker<T> track(T resource) {
    HAS_TRACKED.lazySet(true);
    return super.track(resource);
  }

  @Override
  public ResourceLeakTracker<T> trackForcibly(T resource) {
    HAS_TRACKED.lazySet(true);
    return super.trackForcibly(resource);
  }

  @Override
  protected boolean needReport() {
    return true;
  }

  @Override
  protected void reportTracedLeak(String resourceType, String records) {
    FOUND.add(resourceType + " was not released before it was collected:" + records);
  }

  @Override
  protected void reportUntracedLeak(String resourceType) {
    FOUND.add(resourceType + " was not released before it was collected");
  }
}
