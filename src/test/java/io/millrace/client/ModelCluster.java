package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.Identified;
import io.millrace.protocol.stream.message.Identify;
import io.millrace.protocol.stream.message.LeaderHint;
import io.millrace.protocol.stream.message.ListedNode;
import io.millrace.protocol.stream.message.MoveHint;
import io.millrace.protocol.stream.message.NodeList;
import io.millrace.protocol.stream.message.NodeStatus;
import io.millrace.protocol.stream.message.NodesReached;
import io.millrace.protocol.stream.message.ProduceRound;
import io.millrace.protocol.stream.message.Welcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.avro.specific.SpecificRecord;

/** Nodes at n1:7070, n2:7070 and so on, which all serve the logs of one {@link ModelBroker}. */
final class ModelCluster implements Wire.Opener {
  enum Fault {
    NONE,
    DOWN,
    SILENT,
    OTHER_CLUSTER,
    OTHER_SOURCE,
    REFUSES_LOGIN
  }

  final List<NodeWire> wires = new ArrayList<>();
  final Map<Integer, Integer> leaders = new HashMap<>();
  String requiredAddress = "";
  int behindProxy = 1;
  int draining;
  int attempts;
  private final BitSet isolated = new BitSet();
  private final EventLoop loop;
  private final ModelBroker broker;
  private final Map<Integer, Fault> faults = new HashMap<>();

  ModelCluster(EventLoop loop, ModelBroker broker) {
    this.loop = loop;
    this.broker = broker;
  }

  void set(int node, Fault fault) {
    faults.put(node, fault);
    if (fault == Fault.DOWN) {
      wiresTo(node).forEach(wire -> wire.inner.cut());
    }
  }

  private boolean has(int node, Fault fault) {
    return faults.get(node) == fault;
  }

  List<NodeWire> wiresTo(int node) {
    return wires.stream().filter(wire -> wire.node == node).toList();
  }

  void askToMove(int node) {
    with(Features.MOVES).forEach(wire -> wire.inner.toClient(new MoveHint(List.of(node)), 0));
  }

  void isolate(int node, boolean isIsolated) {
    isolated.set(node, isIsolated);
    with(Features.NODE_STATUS).stream()
        .filter(wire -> wire.node == node)
        .forEach(wire -> wire.inner.toClient(new NodeStatus(!isIsolated), 0));
  }

  void fence(int node) {
    with(Features.NODES).forEach(wire -> wire.inner.toClient(list(node), 0));
  }

  private NodeList list(int fenced) {
    return new NodeList(
        Stream.of(1, 2, 3)
            .map(id -> new ListedNode(id, "n" + id, 7070, id == fenced, id == draining))
            .toList(),
        requiredAddress);
  }

  int batchesTo(int node) {
    return wiresTo(node).stream().mapToInt(wire -> wire.batches).sum();
  }

  /** The nodes of the open connections whose hello had a feature. */
  List<Integer> connected(String feature) {
    return with(feature).stream().map(wire -> wire.node).toList();
  }

  List<NodeWire> with(String feature) {
    return wires.stream()
        .filter(wire -> !wire.isClosed && wire.features.contains(feature))
        .toList();
  }

  /** Any other host is a proxy. */
  @Override
  public void open(BrokerAddress address, Wire.Events events) {
    int node = address.host().matches("n\\d") ? address.host().charAt(1) - '0' : behindProxy;
    attempts++;
    if (has(node, Fault.DOWN)) {
      loop.execute(() -> events.onClosed("connection refused"));
    } else if (!has(node, Fault.SILENT)) {
      broker.open(address, new NodeWire(node, events));
    }
  }

  @Override
  public void close() {}

  final class NodeWire implements Wire, Wire.Events {
    final List<SpecificRecord> received = new ArrayList<>();
    ModelBroker.ModelWire inner;
    boolean isStalled;
    private final int node;
    private final Wire.Events events;
    private List<String> features = List.of();
    private int batches;
    private boolean isClosed;

    NodeWire(int node, Wire.Events events) {
      this.node = node;
      this.events = events;
    }

    private String clusterId() {
      return has(node, Fault.OTHER_CLUSTER) ? "other" : "model";
    }

    @Override
    public void send(SpecificRecord message) {
      if (message instanceof ProduceRound round) {
        inner.divide(round, this);
        return;
      }
      received.add(message);
      if (message instanceof Hello hello) {
        features = hello.getFeatures();
        if (isolated.get(node) && features.contains(Features.NODE_STATUS)) {
          inner.toClient(new NodeStatus(false), 0);
        }
      }
      if (message instanceof Identify) {
        inner.toClient(
            new Identified(
                0L, clusterId(), node, has(node, Fault.OTHER_SOURCE) ? "10.0.0.8" : "10.0.0.7"),
            1);
      } else if (has(node, Fault.REFUSES_LOGIN)) {
        SpecificRecord refusal =
            ModelBroker.error(0, new StreamException(ErrorCode.AUTHENTICATION_FAILED));
        refusal.put(0, null);
        inner.toClient(refusal, 1);
      } else if (!(message instanceof NodesReached) && !has(node, Fault.SILENT)) {
        inner.send(message);
      }
    }

    /** Forwarding takes time, so that a batch on a direct route could overtake it. */
    @Override
    public void writeProduce(
        long requestId,
        String topic,
        int partition,
        int partitionCount,
        int acks,
        int timeoutMs,
        ByteBuffer batch) {
      batches++;
      int leader = leaders.getOrDefault(partition, node);
      if (leader != node) {
        inner.toClient(new LeaderHint(topic, partition, leader), 1);
      }
      ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
      if (!has(node, Fault.SILENT)) {
        loop.schedule(
            features.contains(Features.ROUTE) ? 0 : 10,
            () ->
                inner.writeProduce(
                    requestId, topic, partition, partitionCount, acks, timeoutMs, copy));
      }
    }

    @Override
    public void onMessage(SpecificRecord message) {
      if (isStalled) {
        return;
      }
      if (!(message instanceof Welcome welcome)) {
        events.onMessage(message);
        return;
      }
      events.onMessage(new Welcome(1, clusterId(), node, "test", 1 << 20, welcome.getFeatures()));
      if (features.contains(Features.NODES)) {
        events.onMessage(list(0));
      }
    }

    @Override
    public void onOpen(Wire wire) {
      inner = (ModelBroker.ModelWire) wire;
      wires.add(this);
      events.onOpen(this);
    }

    @Override
    public void onClosed(String reason) {
      isClosed = true;
      events.onClosed(reason);
    }

    @Override
    public void close() {
      isClosed = true;
      inner.close();
    }

    @Override
    public void onWritable() {}

    @Override
    public void flush() {}

    @Override
    public boolean isWritable() {
      return true;
    }
  }
}
