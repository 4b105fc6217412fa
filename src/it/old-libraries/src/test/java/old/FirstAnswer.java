package old;

import io.millrace.test.MillraceBroker;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;

/**
 * Prints the milliseconds from the call of {@code start} to the broker's first answer over Kafka's
 * protocol, and then those of {@code close}. It needs nothing but the artifact. With an argument,
 * it leaves the broker running until its own input ends.
 */
final class FirstAnswer {
  private static final int METADATA = 3;
  private static final int CORRELATION_ID = 17;

  private FirstAnswer() {}

  public static void main(String[] arguments) throws IOException {
    long startNanos = System.nanoTime();
    MillraceBroker broker = MillraceBroker.start();
    askForMetadata(broker.bootstrapServers());
    long answerNanos = System.nanoTime();
    if (arguments.length > 0) {
      System.out.println("ready");
      System.in.read();
    }
    broker.close();
    System.out.printf(
        "%d %d%n",
        (answerNanos - startNanos) / 1_000_000, (System.nanoTime() - answerNanos) / 1_000_000);
  }

  /** Version 0, for all topics. A client would add the time of its own start. */
  private static void askForMetadata(String address) throws IOException {
    String[] parts = address.split(":");
    try (Socket socket = new Socket(parts[0], Integer.parseInt(parts[1]))) {
      socket.setTcpNoDelay(true);
      DataOutputStream request = new DataOutputStream(socket.getOutputStream());
      request.writeInt(14);
      request.writeShort(METADATA);
      request.writeShort(0);
      request.writeInt(CORRELATION_ID);
      request.writeUTF("");
      request.writeInt(0);
      DataInputStream response = new DataInputStream(socket.getInputStream());
      response.readInt();
      if (response.readInt() != CORRELATION_ID || response.readInt() != 1) {
        throw new IOException("the answer does not name one broker");
      }
    }
  }
}
