package io.millrace.endpoint;

import io.millrace.model.Metrics;
import java.util.HashMap;
import java.util.Map;

/**
 * The durations and errors of the requests that one event loop of a listener answers. Series exist
 * only for the types of requests and the errors that have occurred, whose names are the server's.
 *
 * <p>Threading: that event loop.
 */
public final class RequestMeters {
  private final Metrics metrics;
  private final String listener;
  private final Map<String, OfApi> apis = new HashMap<>();

  public RequestMeters(Metrics metrics, Listener listener) {
    this.metrics = metrics;
    this.listener = listener.title();
  }

  /** The meters of a type of request, such as {@code Produce}; allocates only the first time. */
  public OfApi of(String api) {
    OfApi known = apis.get(api);
    return known != null ? known : apis.computeIfAbsent(api, OfApi::new);
  }

  /** The meters of one type of request. */
  public final class OfApi {
    private final String api;
    private final Metrics.Timer durations;
    private final Map<String, Metrics.Counter> errors = new HashMap<>();

    private OfApi(String api) {
      this.api = api;
      this.durations =
          metrics.histogram(
              "millrace.request.duration.seconds",
              "Request latency, including any wait that the request asks for.",
              "listener",
              listener,
              "api",
              api);
    }

    /** Counts a request that has ended, with or without an error. */
    public void onEnd(long durationNanos) {
      durations.recordNanos(durationNanos);
    }

    /** Counts the error of a request by its name. */
    public void onError(String error) {
      errors.computeIfAbsent(error, this::counter).add(1);
    }

    private Metrics.Counter counter(String error) {
      return metrics.counter(
          "millrace.request.errors",
          "Failed requests, by their first error.",
          "listener",
          listener,
          "api",
          api,
          "error",
          error);
    }
  }
}
