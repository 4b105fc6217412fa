import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.StringJoiner;

/**
 * A name server: NameServer ADDRESS SILENCE [RECORDS]. Names below .test are 127.0.0.1, and a file in the folder RECORDS holds the address of
 * its name. It answers nothing while the file SILENCE exists.
 */
final class NameServer {
  private static final int HEADER_BYTES = 12;
  private static final byte[] RECORD_HEADER = {(byte) 0xc0, HEADER_BYTES, 0, 1, 0, 1, 0, 0, 0, 5, 0, 4};

  public static void main(String[] arguments) throws Exception {
    Path silence = Path.of(arguments[1]);
    try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(InetAddress.getByName(arguments[0]), 53))) {
      System.out.println("answering");
      while (true) {
        DatagramPacket query = new DatagramPacket(new byte[512], 512);
        socket.receive(query);
        if (!Files.exists(silence)) {
          byte[] answer = answer(Arrays.copyOf(query.getData(), query.getLength()), arguments);
          socket.send(new DatagramPacket(answer, answer.length, query.getSocketAddress()));
        }
      }
    }
  }

  /** The question once more, with the address if it asks for one (type A). */
  private static byte[] answer(byte[] query, String[] arguments) throws IOException {
    int end = HEADER_BYTES;
    StringJoiner name = new StringJoiner(".");
    while (query[end] != 0) {
      name.add(new String(query, end + 1, query[end], StandardCharsets.ISO_8859_1));
      end += query[end] + 1;
    }
    Optional<String> address = addressOf(name.toString(), arguments);
    boolean isKnown = address.isPresent();
    boolean hasAddress = isKnown && query[end + 2] == 1;
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    answer.write(query, 0, 2);
    answer.writeBytes(new byte[] {(byte) 0x81, (byte) (isKnown ? 0x80 : 0x83), 0, 1, 0, (byte) (hasAddress ? 1 : 0), 0, 0, 0, 0});
    answer.write(query, HEADER_BYTES, end + 5 - HEADER_BYTES);
    if (hasAddress) {
      answer.writeBytes(RECORD_HEADER);
      answer.writeBytes(InetAddress.getByName(address.get()).getAddress());
    }
    return answer.toByteArray();
  }

  private static Optional<String> addressOf(String name, String[] arguments) throws IOException {
    if (arguments.length > 2 && Files.isRegularFile(Path.of(arguments[2], name))) {
      return Optional.of(Files.readString(Path.of(arguments[2], name)).strip());
    }
    return name.endsWith(".test") ? Optional.of("127.0.0.1") : Optional.empty();
  }
}
