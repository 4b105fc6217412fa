package io.millrace.testing;

import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaImage;
import io.millrace.quota.NodeQuotas;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** The quotas of a cluster that a test sets; none at first. */
public final class TestQuotas {
  private final AtomicLong looks = new AtomicLong();
  private volatile QuotaImage image = QuotaImage.EMPTY;

  /** Sets these, beside earlier ones. */
  public void set(Quota... quotas) {
    image = image.with(List.of(quotas));
  }

  /** A node that enforces them. */
  public NodeQuotas node(TimeSource time) {
    return new NodeQuotas(this::look, time, Metrics.NONE);
  }

  private QuotaImage look() {
    looks.incrementAndGet();
    return image;
  }

  /** How often a node has looked at them. */
  public long looks() {
    return looks.get();
  }
}
