package io.millrace.test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The brokers of annotations, each leased by test classes and Spring contexts. A broker is stopped
 * only after its last lease, so that Spring's clients can leave in order, even as the JVM exits.
 * Shared brokers then stay for later classes, up to a limit.
 *
 * <p>Threading: thread-safe; different brokers start and stop side by side.
 *
 * @param <B> a running broker
 */
final class BrokerPool<B> {
  static final int MAX_IDLE = 4;

  private final Function<BrokerSpec, B> start;
  private final Consumer<B> stop;
  private final Map<BrokerSpec, Lease> leases = new HashMap<>();

  /** Longest idle first. */
  private final Set<Lease> idle = new LinkedHashSet<>();

  private int maxIdle = MAX_IDLE;

  BrokerPool(Function<BrokerSpec, B> start, Consumer<B> stop) {
    this.start = start;
    this.stop = stop;
  }

  /** The pool of this JVM. JUnit and Spring make their own objects, and meet only here. */
  static BrokerPool<MillraceBroker> ofJvm() {
    return OfJvm.POOL;
  }

  /** Leases a broker, which is started unless it runs. A failed start is tried again next time. */
  Lease acquire(BrokerSpec spec) {
    Lease lease;
    synchronized (this) {
      lease = leases.computeIfAbsent(spec, Lease::new);
      lease.holders++;
      idle.remove(lease);
    }
    try {
      lease.startOnce();
      return lease;
    } catch (RuntimeException e) {
      lease.release();
      throw e;
    }
  }

  /** Stops the idle brokers, and from now on each one that becomes idle. */
  void drain() {
    List<Lease> evicted;
    synchronized (this) {
      maxIdle = 0;
      evicted = evict();
    }
    evicted.forEach(Lease::stopIfStarted);
  }

  private List<Lease> evict() {
    List<Lease> evicted = new ArrayList<>();
    for (Lease lease : idle) {
      if (idle.size() - evicted.size() > maxIdle) {
        evicted.add(lease);
        leases.remove(lease.spec);
      }
    }
    evicted.forEach(idle::remove);
    return evicted;
  }

  /** The right to use a broker; released once for each time that it was acquired. */
  final class Lease {
    private final BrokerSpec spec;
    private int holders;
    private volatile @Nullable B broker;

    private Lease(BrokerSpec spec) {
      this.spec = spec;
    }

    B broker() {
      return Objects.requireNonNull(broker);
    }

    void release() {
      List<Lease> ended;
      synchronized (BrokerPool.this) {
        if (--holders > 0) {
          return;
        }
        if (spec.owner().isPresent() || broker == null) {
          leases.remove(spec);
          ended = List.of(this);
        } else {
          idle.add(this);
          ended = evict();
        }
      }
      ended.forEach(Lease::stopIfStarted);
    }

    private synchronized void startOnce() {
      if (broker == null) {
        broker = start.apply(spec);
      }
    }

    private void stopIfStarted() {
      B started = broker;
      if (started != null) {
        stop.accept(started);
      }
    }
  }

  private static final class OfJvm {
    static final BrokerPool<MillraceBroker> POOL =
        new BrokerPool<>(BrokerSpec::start, MillraceBroker::stop);

    static {
      Runtime.getRuntime().addShutdownHook(new Thread(POOL::drain, "millrace-stop"));
    }
  }
}
