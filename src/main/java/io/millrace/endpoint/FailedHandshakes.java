package io.millrace.endpoint;

import io.millrace.model.TimeSource;
import io.millrace.model.config.ListenerSettings;
import io.millrace.tls.TlsEngine;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log of the reasons why TLS connections to one event loop fail: mostly a certificate that one
 * side lacks or does not trust, or a client that does not use TLS. Clients try again and again, so
 * of all that fail within some seconds the first is told, and how many there were before it.
 * Whoever merely closes the connection, such as a probe of the port, is not worth a line.
 *
 * <p>Threading: its event loop.
 */
public final class FailedHandshakes {
  private static final Logger LOG = LoggerFactory.getLogger(FailedHandshakes.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** As in {@code error:10000418:SSL routines:OPENSSL_internal:TLSV1_ALERT_UNKNOWN_CA}. */
  private static final Pattern BORINGSSL_CODE =
      Pattern.compile(":OPENSSL_internal:(\\w+?_ALERT_)?(\\w+)");

  /**
   * The errors of both engines for an alert without encryption. OpenSSL sends one in TLS 1.3 when
   * it rejects a certificate.
   */
  private static final Pattern PLAIN_ALERT =
      Pattern.compile("bad packet length|Insufficient buffer remaining for AEAD cipher fragment");

  /** The messages with which BoringSSL and the JDK wrap the reason. */
  private static final Set<String> WRAPPERS =
      Set.of("General OpenSslEngine problem", "Unexpected exception");

  private final Listener listener;
  private final TimeSource time;
  private long nextNanos;
  private long untold;

  public FailedHandshakes(Listener listener, TimeSource time) {
    this.listener = listener;
    this.time = time;
    this.nextNanos = time.monotonicNanos();
  }

  /** Handles the failure of a connection before it was open. */
  public void onFailed(Throwable cause) {
    Optional<String> reason = reasonOf(cause);
    if (reason.isEmpty()) {
      LOG.debug("connection failed before it was open", cause);
      return;
    }
    long now = time.monotonicNanos();
    if (now - nextNanos < 0) {
      untold++;
      return;
    }
    LOG.info(
        "a TLS handshake failed: listener={} others={} cause={}",
        listener.title(),
        untold,
        reason.get());
    nextNanos = now + INTERVAL_NANOS;
    untold = 0;
  }

  /** The reason why a handshake has failed; empty if the client has merely closed. */
  static Optional<String> reasonOf(@Nullable Throwable cause) {
    Throwable reason = cause;
    while (reason != null && !(reason instanceof SSLException)) {
      reason = reason.getCause();
    }
    if (reason == null || isClosed(reason)) {
      return Optional.empty();
    }
    String text = describe(reason);
    return Optional.of(
        PLAIN_ALERT.matcher(text).find()
            ? "the client probably rejects this node's certificate (" + text + ")"
            : text);
  }

  /** The reason in words: BoringSSL has codes, and wraps the verdict on a certificate. */
  private static String describe(Throwable reason) {
    String message = String.valueOf(reason.getMessage());
    Throwable wrapped = reason.getCause();
    if (wrapped != null && WRAPPERS.contains(message)) {
      return describe(wrapped);
    }
    Matcher code = BORINGSSL_CODE.matcher(message);
    if (!code.find()) {
      return message;
    }
    String name = code.group(2).toLowerCase(Locale.ROOT);
    if (code.group(1) != null) {
      return "Received fatal alert: " + name;
    }
    return name.equals("peer_did_not_return_a_certificate")
        ? "the client sent no certificate; keys other than %s need %s=jdk"
            .formatted(TlsEngine.BORINGSSL_PEER_KEYS, ListenerSettings.TLS_ENGINE)
        : name.replace('_', ' ');
  }

  private static boolean isClosed(Throwable reason) {
    return String.valueOf(reason.getMessage()).startsWith("Connection closed while");
  }
}
