package beside;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.ResponseHeader;

/** A connection to a broker on this machine. Kafka's schemas write and read the messages, without the checks of its clients. */
final class Connection implements AutoCloseable {

  static final int TIMEOUT_MS = 30_000;
  /** Stands for the answer of a broker that closed the connection. */
  static final Fields CLOSED = Fields.of("error_code", "connection closed");

  private final Socket socket;
  private final DataInputStream in;
  private final Ids ids;

  Connection(int port, Ids ids) {
    this.ids = ids;
    try {
      socket = new Socket(InetAddress.getLoopbackAddress(), port);
      socket.setSoTimeout(TIMEOUT_MS);
      socket.setTcpNoDelay(true);
      in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Sends the requests in one write, so that a broker cannot close the connection between them. */
  void send(Request... requests) {
    ByteArrayOutputStream frames = new ByteArrayOutputStream();
    for (Request request : requests) {
      short version = (short) request.version();
      RequestHeader header = new RequestHeader(request.api(), version, request.clientId(), request.api().id);
      Struct body = struct(request.api().messageType.requestSchemas()[version], request.fields());
      ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + header.size() + body.sizeOf());
      frame.putInt(frame.capacity() - Integer.BYTES).put(MessageUtil.toByteBufferAccessor(header.data(), header.headerVersion()).buffer());
      body.writeTo(frame);
      frames.writeBytes(frame.array());
    }
    try {
      frames.writeTo(socket.getOutputStream());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean hasAnswer() {
    try {
      return in.available() > 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The next answer, which must be that to this request, or {@link #CLOSED}. */
  Fields receive(Request request) {
    try {
      ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt()));
      int correlationId = ResponseHeader.parse(frame, request.api().responseHeaderVersion((short) request.version())).correlationId();
      Struct answer = request.api().messageType.responseSchemas()[request.version()].read(frame);
      if (correlationId != request.api().id || frame.hasRemaining()) {
        throw new IllegalStateException("port " + socket.getPort() + " sent something else than the answer to " + request);
      }
      return (Fields) plain("", answer);
    } catch (EOFException | SocketException e) {
      return CLOSED;
    } catch (IOException e) {
      throw new UncheckedIOException("port " + socket.getPort() + " did not answer " + request, e);
    }
  }

  private Struct struct(Schema schema, Fields fields) {
    Struct struct = new Struct(schema);
    for (BoundField field : schema.fields()) {
      if (field.def.type instanceof TaggedFields) {
        struct.set(field, new TreeMap<>());
      } else if (fields.containsKey(field.def.name)) {
        struct.set(field, typed(field.def.type, ids.resolve(fields.get(field.def.name))));
      } else {
        throw new IllegalArgumentException(field.def.name + " is missing in " + fields);
      }
    }
    return struct;
  }

  private Object typed(Type type, Object value) {
    if (value == null) {
      return type.isNullable() ? null : type.isArray() ? new Object[0] : "";
    } else if (value instanceof List<?> entries) {
      return entries.stream().map(each -> typed(type.arrayElementType().orElseThrow(), ids.resolve(each))).toArray();
    } else if (value instanceof Fields fields) {
      return struct((Schema) type, fields);
    } else if (value instanceof Batch batch) {
      return batch.encode(ids);
    } else if (value instanceof Number number && type != Type.FLOAT64) {
      return whole(type, number);
    }
    boolean isBytes = type == Type.BYTES || type == Type.COMPACT_BYTES;
    return isBytes ? ByteBuffer.wrap(((String) value).getBytes(StandardCharsets.UTF_8)) : value;
  }

  private static Object whole(Type type, Number number) {
    if (type == Type.INT8) {
      return number.byteValue();
    } else if (type == Type.INT16) {
      return number.shortValue();
    } else if (type == Type.INT32) {
      return number.intValue();
    }
    return number.longValue();
  }

  private static Object plain(String name, Object value) {
    if (value instanceof Struct struct) {
      Fields fields = new Fields();
      for (BoundField field : struct.schema().fields()) {
        if (field.def.type instanceof TaggedFields tagged) {
          ((Map<?, ?>) struct.get(field)).forEach((tag, each) -> {
            String tagName = tagged.fields().get(tag).name;
            fields.put(tagName, plain(tagName, each));
          });
        } else {
          fields.put(field.def.name, plain(field.def.name, struct.get(field)));
        }
      }
      return fields;
    } else if (value instanceof Object[] entries) {
      return Arrays.stream(entries).map(each -> plain(name, each)).toList();
    } else if (value instanceof ByteBuffer bytes) {
      return StandardCharsets.UTF_8.decode(bytes).toString();
    }
    return name.endsWith("error_code") ? Errors.forCode((Short) value).name() : value;
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
