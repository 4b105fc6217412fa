package io.millrace.cluster;

import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * File with the bus addresses of the cluster's nodes, {@code nodes.properties} in the data
 * directory: a line {@code node id=host:port} for each. With it a node returns to its cluster even
 * if discovery finds no other node, since members whose Hazelcast is of another minor version do
 * not see each other. The addresses are hints: if the file is lost, nothing else is.
 *
 * <p>Threading: one thread at a time; every method blocks.
 */
final class NodeAddressFile {
  private static final Logger LOG = LoggerFactory.getLogger(NodeAddressFile.class);
  private static final String NAME = "nodes.properties";

  private final Path file;

  NodeAddressFile(Path dataDirectory) {
    this.file = dataDirectory.resolve(NAME);
  }

  /** The addresses; empty if there are none that can be read. */
  Map<NodeId, HostPort> read() {
    if (!Files.exists(file)) {
      return new HashMap<>();
    }
    Map<NodeId, HostPort> addresses = new HashMap<>();
    try {
      Properties lines = new Properties();
      lines.load(new StringReader(Files.readString(file)));
      for (String node : lines.stringPropertyNames()) {
        addresses.put(
            new NodeId(Integer.parseInt(node)), HostPort.parse(NAME, lines.getProperty(node)));
      }
      return addresses;
    } catch (IOException | IllegalArgumentException | StreamException e) {
      LOG.warn("ignoring {}, which cannot be read: {}", file, e.toString());
      return new HashMap<>();
    }
  }

  /** Replaces the file. A failure is logged and has no other effect. */
  void write(Map<NodeId, HostPort> addresses) {
    Properties lines = new Properties();
    addresses.forEach((node, bus) -> lines.setProperty(node.toString(), bus.toString()));
    Path next = file.resolveSibling(NAME + ".new");
    try {
      StringWriter text = new StringWriter();
      lines.store(text, null);
      Files.writeString(next, text.toString());
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      LOG.warn("cannot write {}; the next start may need discovery: {}", file, e.toString());
    }
  }
}
