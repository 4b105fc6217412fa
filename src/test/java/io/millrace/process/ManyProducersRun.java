package io.millrace.process;

import io.millrace.protocol.stream.DecodeLimits;
import io.millrace.protocol.stream.MessageCodec;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Hello;
import io.millrace.protocol.stream.message.Produce;
import io.millrace.protocol.stream.message.Produced;
import io.millrace.protocol.stream.message.Welcome;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.ScrapedMetrics;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.avro.specific.SpecificRecord;

/**
 * The load of {@code scripts/bench/many-producers.sh}: TCP connections that each keep a number of
 * full batches in flight. One thread repeats encoded requests, so that the node is the bottleneck.
 *
 * <pre>ManyProducersRun NODE_PID TCP_PORT HTTP_PORT PRODUCERS IN_FLIGHT WARM_UP_SECONDS SECONDS
 * </pre>
 */
final class ManyProducersRun {
  private static final String TOPIC = "load";
  private static final int PARTITIONS = 12;
  private static final int BATCH_RECORDS = 16;
  private static final int VALUE_BYTES = 1_000;

  private final MessageCodec codec = new MessageCodec(DecodeLimits.DEFAULT);
  private final List<ByteBuffer> requests = new ArrayList<>();
  private final List<Producer> producers = new ArrayList<>();
  private final Selector selector = Selector.open();
  private long records;
  private long refusals;
  private int welcomed;
  private int lost;

  private ManyProducersRun() throws IOException {
    byte[] value = new byte[VALUE_BYTES];
    new Random(1).nextBytes(value);
    try (RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 1_024)) {
      for (int i = 0; i < BATCH_RECORDS; i++) {
        builder.append(System.currentTimeMillis(), null, ByteBuffer.wrap(value), List.of());
      }
      ByteBuffer batch = builder.build();
      for (int partition = 0; partition < PARTITIONS; partition++) {
        requests.add(frame(new Produce(1L, TOPIC, partition, -1, 0, batch.duplicate())));
      }
    }
  }

  public static void main(String[] words) throws Exception {
    int[] numbers = List.of(words).stream().mapToInt(Integer::parseInt).toArray();
    ProcessHandle node = ProcessHandle.of(numbers[0]).orElseThrow();
    Http http = Http.at(numbers[2]).within(Duration.ofSeconds(5));
    http.tree("POST", "/v1/topics/" + TOPIC, "{'partitions':" + PARTITIONS + "}");
    ManyProducersRun run = new ManyProducersRun();
    run.connect(numbers[1], numbers[3]);
    for (Producer producer : run.producers) {
      producer.send(numbers[4]);
    }
    run.load(numbers[5]);
    long beganNanos = System.nanoTime();
    long beganCpuNanos = cpuNanos(node);
    run.records = 0;
    run.load(numbers[6]);
    double rate = run.records * 1e9 / (System.nanoTime() - beganNanos);
    double cpuMicros = (cpuNanos(node) - beganCpuNanos) / 1e3 / run.records;
    System.out.printf(Locale.ROOT, "%.0f\t%.2f\t%d\t%d\t", rate, cpuMicros, run.refusals, run.lost);
    Map<String, Double> metrics = ScrapedMetrics.values(http.text("GET", "/metrics"));
    System.out.println(
        Math.round(metrics.get("jvm_buffer_memory_used_bytes{id=\"direct\"}") / 1e6));
    for (Producer producer : run.producers) {
      // A reset, or the node would go on with what the socket still holds.
      if (producer.channel.isOpen()) {
        producer.channel.setOption(StandardSocketOptions.SO_LINGER, 0).close();
      }
    }
    run.selector.close();
    Await.until(() -> http.text("DELETE", "/v1/topics/" + TOPIC));
  }

  private static long cpuNanos(ProcessHandle process) {
    return process.info().totalCpuDuration().orElseThrow().toNanos();
  }

  private ByteBuffer frame(SpecificRecord message) {
    ByteBuf frame = Unpooled.buffer().writeInt(0);
    codec.encode(WireFormat.AVRO, message, frame);
    frame.setInt(0, frame.readableBytes() - Integer.BYTES);
    return ByteBuffer.allocateDirect(frame.readableBytes()).put(frame.nioBuffer()).flip();
  }

  private void connect(int port, int count) throws IOException {
    ByteBuffer hello = frame(new Hello(1, 1, "load", List.of()));
    for (int i = 0; i < count; i++) {
      SocketChannel channel = SocketChannel.open(new InetSocketAddress("127.0.0.1", port));
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true).write(hello.rewind());
      producers.add(new Producer(channel));
    }
    long endNanos = System.nanoTime() + Await.LIMIT.toNanos();
    while (welcomed < count) {
      Await.require(System.nanoTime() - endNanos < 0, "only " + welcomed + " are connected");
      serve();
    }
  }

  private void load(int seconds) throws IOException {
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    while (System.nanoTime() - endNanos < 0) {
      serve();
    }
  }

  private void serve() throws IOException {
    selector.select(100);
    for (SelectionKey key : selector.selectedKeys()) {
      Producer producer = (Producer) key.attachment();
      try {
        producer.send(key.isReadable() ? producer.readAnswers() : 0);
      } catch (IOException e) {
        lost++;
        producer.channel.close();
      }
    }
    selector.selectedKeys().clear();
  }

  /** A connection, which sends a batch for each answer. */
  private final class Producer {
    private final SocketChannel channel;
    private final SelectionKey key;
    private final ByteBuffer received = ByteBuffer.allocate(16_384);
    private ByteBuffer sending = ByteBuffer.allocate(0);
    private int partition = producers.size();
    private int due;

    Producer(SocketChannel channel) throws IOException {
      this.channel = channel;
      this.key = channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
    }

    /** Returns the number of batches that were answered. */
    int readAnswers() throws IOException {
      if (channel.read(received) < 0) {
        throw new EOFException();
      }
      received.flip();
      int answers = 0;
      while (received.remaining() >= Integer.BYTES
          && received.remaining() >= Integer.BYTES + received.getInt(received.position())) {
        int length = received.getInt();
        SpecificRecord message =
            codec.decode(WireFormat.AVRO, received.slice(received.position(), length));
        received.position(received.position() + length);
        if (message instanceof Welcome) {
          welcomed++;
        } else if (message instanceof Produced) {
          records += BATCH_RECORDS;
          answers++;
        } else if (message instanceof io.millrace.protocol.stream.message.Error error) {
          refusals++;
          answers++;
        }
      }
      received.compact();
      return answers;
    }

    void send(int batches) throws IOException {
      due += batches;
      do {
        if (!sending.hasRemaining() && due > 0) {
          due--;
          sending = requests.get(partition++ % PARTITIONS).duplicate();
        }
        channel.write(sending);
      } while (!sending.hasRemaining() && due > 0);
      key.interestOps(SelectionKey.OP_READ | (sending.hasRemaining() ? SelectionKey.OP_WRITE : 0));
    }
  }
}
