package io.millrace.cli.bench;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/**
 * TLS for one consumer of {@code bench fanout}, with the cipher suites that browsers prefer. It
 * uses BoringSSL where that loads. The consumers of a thread share their buffers.
 *
 * <p>Threading: its socket's.
 */
final class FanoutTls implements FanoutWire {
  private static final List<String> SUITES =
      List.of(
          "TLS_AES_128_GCM_SHA256",
          "TLS_AES_256_GCM_SHA384",
          "TLS_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256");
  private static final int BUFFER_BYTES = 256 * 1024;
  private static final byte[] NOTHING = {};
  private static final ThreadLocal<Buffers> BUFFERS = ThreadLocal.withInitial(Buffers::new);

  private final FanoutWire below;
  private final SSLEngine engine;

  /** The beginning of a TLS record that has not arrived completely. */
  private byte[] rest = NOTHING;

  private static final class Buffers {
    final ByteBuffer received = ByteBuffer.allocateDirect(BUFFER_BYTES);
    final ByteBuffer decrypted = ByteBuffer.allocateDirect(BUFFER_BYTES);
    final ByteBuffer encrypted = ByteBuffer.allocateDirect(BUFFER_BYTES);
  }

  private FanoutTls(FanoutWire below, SSLEngine engine) {
    this.below = below;
    this.engine = engine;
  }

  /**
   * A context that trusts the certificates of a PEM file.
   *
   * @throws StreamException INVALID_CONFIG if the file cannot be used
   */
  static SslContext trusting(Path pem) {
    try {
      return SslContextBuilder.forClient()
          .trustManager(pem.toFile())
          .endpointIdentificationAlgorithm("HTTPS")
          .ciphers(SUITES)
          .build();
    } catch (SSLException | IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG, "--http-trust cannot be used: " + e.getMessage(), e);
    }
  }

  /**
   * Performs the handshake on a blocking connection.
   *
   * @throws StreamException CONNECTION_LOST if it fails
   */
  static FanoutTls open(FanoutWire below, SslContext context, InetSocketAddress server) {
    SSLEngine engine =
        context.newEngine(ByteBufAllocator.DEFAULT, server.getHostString(), server.getPort());
    FanoutTls tls = new FanoutTls(below, engine);
    try {
      engine.beginHandshake();
      tls.continueHandshake();
      while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
        if (tls.decrypt(BUFFERS.get(), BUFFER_BYTES) != 0) {
          throw new SSLException("the server broke off the handshake");
        }
      }
      return tls;
    } catch (IOException e) {
      throw new StreamException(
          ErrorCode.CONNECTION_LOST,
          "the TLS handshake with %s failed (%s); check --http and --http-trust"
              .formatted(FanoutTarget.shown(server), e.getMessage()),
          e);
    }
  }

  @Override
  public int read(ByteBuffer target) throws IOException {
    Buffers buffers = BUFFERS.get();
    // Decrypted bytes are fewer than encrypted ones, so they fit.
    int count = decrypt(buffers, Math.min(BUFFER_BYTES, target.remaining()));
    target.put(buffers.decrypted.flip());
    return count;
  }

  private int decrypt(Buffers buffers, int maxEncryptedBytes) throws IOException {
    if (rest.length >= maxEncryptedBytes) {
      throw new ProtocolException("a message of the server is too large for the read buffer");
    }
    ByteBuffer decrypted = buffers.decrypted.clear();
    ByteBuffer received = buffers.received.clear().limit(maxEncryptedBytes).put(rest);
    if (below.read(received) < 0) {
      return -1;
    }
    received.flip();
    Status status = Status.OK;
    while (status == Status.OK && received.hasRemaining()) {
      SSLEngineResult result = engine.unwrap(received, decrypted);
      status = result.getStatus();
      if (status == Status.OK && result.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
        continueHandshake();
      }
    }
    rest = received.hasRemaining() ? new byte[received.remaining()] : NOTHING;
    received.get(rest);
    return status == Status.CLOSED && decrypted.position() == 0 ? -1 : decrypted.position();
  }

  /** Takes all steps that need no more bytes from the server. */
  private void continueHandshake() throws IOException {
    while (true) {
      switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> encrypt(ByteBuffer.wrap(NOTHING));
        default -> {
          return;
        }
      }
    }
  }

  @Override
  public void write(ByteBuffer bytes) throws IOException {
    while (bytes.hasRemaining()) {
      encrypt(bytes);
    }
  }

  private void encrypt(ByteBuffer bytes) throws IOException {
    ByteBuffer encrypted = BUFFERS.get().encrypted.clear();
    if (engine.wrap(bytes, encrypted).getStatus() != Status.OK) {
      throw new SSLException("a consumer's TLS connection is closed");
    }
    below.write(encrypted.flip());
  }
}
