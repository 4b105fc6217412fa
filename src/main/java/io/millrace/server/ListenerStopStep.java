package io.millrace.server;

import java.util.List;

/**
 * The step that begins the stop of all listeners together. Their requests then share one {@code
 * shutdown.timeout.ms}, although each listener's own step waits for it in turn.
 */
final class ListenerStopStep implements StartStep {
  private final List<EndpointStep<?>> listeners;

  ListenerStopStep(List<EndpointStep<?>> listeners) {
    this.listeners = listeners;
  }

  @Override
  public String name() {
    return "closing the listeners";
  }

  @Override
  public void start() {}

  @Override
  public void stop() {
    listeners.forEach(EndpointStep::beginStop);
  }
}
