package io.millrace.endpoint.kafka;

import io.millrace.bus.client.NodeClients;
import io.millrace.diagnosis.Readers;
import io.millrace.endpoint.ListenerServices;
import io.millrace.model.RecordConverter;
import io.millrace.model.config.LoggerSettings;
import io.millrace.model.image.ClusterImage;
import io.vertx.core.Future;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * The dependencies of a Kafka endpoint. Each endpoint calls the supplier of clients once, on its
 * event loop; the rest is shared by all endpoints.
 *
 * @param fetchSessions limits the fetch sessions of the node
 * @param shareSessions its share sessions
 * @param readers is told where to ask who reads
 * @param offsetsFormat converts the records of {@code __consumer_offsets} to Kafka's format
 * @param loggers returns the loggers of this node with their levels
 * @param disk measures the file system of the data directory
 * @param nodeId this node's number
 * @param isReady whether the node's start has ended, with its cluster file applied
 */
public record KafkaServices(
    ListenerServices listener,
    Supplier<NodeClients> clients,
    FetchSessionSlots fetchSessions,
    NodeShareSessions shareSessions,
    Readers readers,
    Function<ClusterImage, RecordConverter> offsetsFormat,
    Supplier<Map<String, LoggerSettings.LogLevel>> loggers,
    Supplier<Future<DiskSpace>> disk,
    IntSupplier nodeId,
    BooleanSupplier isReady) {
  /** The size of a file system, and what can still be written to it. */
  public record DiskSpace(long totalBytes, long usableBytes) {}
}
