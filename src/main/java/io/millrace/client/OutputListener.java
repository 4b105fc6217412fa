package io.millrace.client;

import java.nio.charset.StandardCharsets;

/** The receiver of an output's pieces. If it throws, the read fails with that exception. */
public interface OutputListener {
  /** Takes the next piece. */
  void onPiece(byte[] piece);

  /** Discards all pieces so far, since a new attempt has begun. */
  void onRestart();

  /** A listener that collects the pieces as UTF-8 text. */
  static OutputListener into(StringBuffer text) {
    return new OutputListener() {
      @Override
      public void onPiece(byte[] piece) {
        text.append(new String(piece, StandardCharsets.UTF_8));
      }

      @Override
      public void onRestart() {
        text.setLength(0);
      }
    };
  }
}
