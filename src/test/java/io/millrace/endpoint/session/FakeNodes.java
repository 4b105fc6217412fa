package io.millrace.endpoint.session;

import io.millrace.endpoint.session.feed.NodeFeeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Several nodes with several event loops each, which read the partitions of one remote leader. */
public final class FakeNodes implements AutoCloseable {
  public final FakeBroker broker = new FakeBroker();

  /** The loops, node by node. */
  public final List<SessionFixture> loops = new ArrayList<>();

  public final FakeSieves network;

  /** The leader's own loop, which has no readers. */
  private final SessionFixture leader = new SessionFixture(broker, new NodeFeeds());

  public FakeNodes(int nodes, int loopsEach) {
    for (int node = 0; node < nodes; node++) {
      NodeFeeds feeds = new NodeFeeds();
      for (int loop = 0; loop < loopsEach; loop++) {
        loops.add(new SessionFixture(broker, feeds));
      }
    }
    network = new FakeSieves(leader);
  }

  private List<SessionFixture> all() {
    return Stream.concat(loops.stream(), Stream.of(leader)).toList();
  }

  /** Runs the oldest task of a random loop, or delivers a random message between nodes. */
  public void step(Random random) {
    int which = random.nextInt(loops.size() + 3);
    List<Runnable> tasks =
        which <= loops.size() ? all().get(which).tasks.waiting : network.inFlight;
    if (!tasks.isEmpty()) {
      boolean overtakes = tasks == network.inFlight && random.nextInt(5) == 0;
      tasks.remove(overtakes ? random.nextInt(tasks.size()) : 0).run();
    }
  }

  /** Runs all tasks and delivers all messages, while no time passes. */
  public void settle() {
    while (!network.inFlight.isEmpty()
        || all().stream().anyMatch(one -> !one.tasks.waiting.isEmpty())) {
      all().forEach(one -> one.tasks.runAll());
      while (!network.inFlight.isEmpty()) {
        network.inFlight.remove(0).run();
      }
    }
  }

  public void pass(long ms) {
    all().forEach(one -> one.pass(ms));
  }

  /** Ends all sessions and checks that nothing is held any more. */
  @Override
  public void close() {
    all().forEach(SessionFixture::stop);
    settle();
    all().forEach(SessionFixture::requireNothingHeld);
  }
}
