import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * The check of whether a cluster offers queues: QueueOffer BOOTSTRAP yes|no|blocked. With no, none of these nodes may list their APIs or
 * their feature, and their settings must be refused. Else all must list them, and records must pass through a queue; with blocked, a
 * worker must be told that a user's topic is in the way.
 */
final class QueueOffer {
  private static final int RECORDS = 30;
  private static final int PARTITIONS = 3;

  public static void main(String[] args) throws Exception {
    boolean isOffered = !args[1].equals("no");
    for (String node : args[0].split(",")) {
      ApiVersionsResponse versions = versionsOf(node);
      boolean hasApis = versions.data().apiKeys().stream().anyMatch(api -> ApiKeys.forId(api.apiKey()).name().contains("SHARE"));
      boolean hasFeature = versions.data().finalizedFeatures().find("share.version") != null;
      QueueClients.require(hasApis == isOffered && hasFeature == isOffered,
          node + " lists the APIs of share groups: " + hasApis + ", share.version: " + hasFeature);
    }
    QueueClients queue = new QueueClients(args[0], "queue-" + args[1]);
    try {
      queue.configure("share.auto.offset.reset=earliest", "share.order=key");
      QueueClients.require(isOffered, "the settings of a queue are taken");
    } catch (ExecutionException e) {
      if (isOffered || !(e.getCause() instanceof InvalidConfigurationException || e.getCause() instanceof UnsupportedVersionException)) {
        throw e;
      }
      System.out.println("refused: " + e.getCause().getMessage());
      return;
    }
    if (args[1].equals("blocked")) {
      requireBlocked(queue);
    } else {
      passRecords(queue);
    }
  }

  private static void requireBlocked(QueueClients queue) {
    try (var worker = queue.worker(1)) {
      worker.poll(Duration.ofSeconds(30));
      QueueClients.require(false, "the worker is not refused");
    } catch (PolicyViolationException e) {
      QueueClients.require(e.getMessage().contains("__share_group_state"), "the cause is not named: " + e.getMessage());
    }
  }

  private static void passRecords(QueueClients queue) throws Exception {
    queue.createTopic(PARTITIONS);
    queue.send(RECORDS, Integer.MAX_VALUE, number -> new ProducerRecord<>(queue.name(), number % PARTITIONS, number, number));
    try (var worker = queue.worker(RECORDS)) {
      for (int count = 0; count < RECORDS; ) {
        var records = worker.poll(Duration.ofSeconds(60));
        QueueClients.require(!records.isEmpty(), "only " + count + " records have come");
        records.forEach(worker::acknowledge);
        count += records.count();
      }
    }
    queue.awaitEmpty(PARTITIONS, Duration.ofSeconds(10));
  }

  private static ApiVersionsResponse versionsOf(String node) throws IOException {
    String[] address = node.split(":");
    RequestHeader header = new RequestHeader(ApiKeys.API_VERSIONS, (short) 3, "offer", 0);
    ByteBuffer request = new ApiVersionsRequest.Builder().build(header.apiVersion()).serializeWithHeader(header);
    try (Socket socket = new Socket(address[0], Integer.parseInt(address[1]))) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(ByteBuffer.allocate(4 + request.remaining()).putInt(request.remaining()).put(request).array());
      DataInputStream in = new DataInputStream(socket.getInputStream());
      return (ApiVersionsResponse) AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
    }
  }
}
