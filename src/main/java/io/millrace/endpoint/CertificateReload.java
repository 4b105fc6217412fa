package io.millrace.endpoint;

import io.millrace.diagnosis.NodeCertificates;
import io.millrace.model.Metrics;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.tls.TlsEngine;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.net.NetServerOptions;
import io.vertx.core.net.PemKeyCertOptions;
import io.vertx.core.net.PemTrustOptions;
import io.vertx.core.net.ServerSSLOptions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The renewal of a listener's certificates: it reads the files again every 10 s, since mounted
 * secrets are links that change, and uses new contents for new connections. Contents that cannot be
 * used change nothing. They are logged once, and reported until they are replaced.
 *
 * <p>The TLS context is replaced, and not only the keys in it, so that clients of an authority that
 * is no longer trusted cannot resume their old TLS sessions.
 *
 * <p>Threading: {@link #check} blocks; one call at a time. An update completes on any thread.
 *
 * @param <T> what is read: certificates and keys
 */
public final class CertificateReload<T> {
  private static final Logger LOG = LoggerFactory.getLogger(CertificateReload.class);
  private static final long INTERVAL_MS = TimeUnit.SECONDS.toMillis(10);

  private final String listener;
  private final Supplier<T> files;
  private final Function<T, Future<?>> use;
  private final Consumer<T> onUse;
  private final NodeCertificates ofNode;
  private volatile T current;
  private volatile String problem = "";

  /**
   * Reads the files.
   *
   * @param listener its title, for the log
   * @param files reads them; throws StreamException if they cannot be used
   * @param use has new connections get what was read; changes nothing if it fails
   * @param onUse is told what they get, at first and after each change
   * @param ofNode is told of files that stay unusable
   */
  public CertificateReload(
      String listener,
      Supplier<T> files,
      Function<T, Future<?>> use,
      Consumer<T> onUse,
      NodeCertificates ofNode) {
    this.ofNode = ofNode;
    this.listener = listener;
    this.files = files;
    this.use = use;
    this.onUse = onUse;
    this.current = files.get();
    onUse.accept(current);
  }

  /**
   * The renewal of the certificates of clients' connections.
   *
   * @param title the listener's name in logs and metrics
   * @param addresses a started instance for each address
   */
  public static CertificateReload<ServerSSLOptions> of(
      SettingValues settings,
      String title,
      List<? extends ListenerVerticle> addresses,
      Metrics metrics,
      NodeCertificates ofNode) {
    CertificateMeters meters = new CertificateMeters(metrics, title, ofNode, TimeSource.SYSTEM);
    String setting = ListenerSettings.TLS_CERTIFICATE_FILE.name();
    CertificateExpiry expiry = new CertificateExpiry(setting, TimeSource.SYSTEM);
    TlsEngine engine = ListenerTls.engine(settings);
    return new CertificateReload<>(
        title,
        () -> {
          NetServerOptions options = new NetServerOptions();
          ListenerTls.apply(settings, engine, options);
          expiry.check(ListenerTls.keyPair(settings).certificate(setting));
          return options.getSslOptions();
        },
        read -> Future.all(addresses.stream().map(address -> address.updateTls(read)).toList()),
        used -> meters.onUse(certificates(used)),
        ofNode);
  }

  /** The certificates that {@link ListenerTls} has put into options, by their settings. */
  private static Map<String, String> certificates(ServerSSLOptions options) {
    Map<String, String> files = new HashMap<>();
    if (options.getKeyCertOptions() instanceof PemKeyCertOptions own) {
      files.put(ListenerSettings.TLS_CERTIFICATE_FILE.name(), own.getCertValue().toString());
    }
    if (options.getKeyCertOptions() instanceof SniCertificates both) {
      files.put(
          ListenerSettings.TLS_SNI_CERTIFICATE_FILE.name(),
          both.second().getCertValue().toString());
    }
    if (options.getTrustOptions() instanceof PemTrustOptions trusted) {
      files.put(
          ListenerSettings.TLS_CLIENT_CA_FILE.name(), trusted.getCertValues().get(0).toString());
    }
    return files;
  }

  /** Checks the files from now on; returns the timer. */
  public long start(Vertx vertx) {
    return vertx.setPeriodic(
        INTERVAL_MS,
        now ->
            vertx
                .executeBlocking(
                    () -> {
                      check();
                      return null;
                    })
                .onFailure(cause -> LOG.error("cannot check the certificates", cause)));
  }

  /** Uses the files if they have changed. */
  void check() {
    T read;
    try {
      read = files.get();
    } catch (StreamException e) {
      keep(String.valueOf(e.getMessage()));
      return;
    }
    if (read.equals(current)) {
      onUsable();
      return;
    }
    use.apply(read)
        .onSuccess(
            updated -> {
              current = read;
              onUsable();
              onUse.accept(read);
              LOG.info("new connections get new certificates: listener={}", listener);
            })
        .onFailure(cause -> keep(refusal(cause)));
  }

  private String refusal(Throwable cause) {
    return cause instanceof StreamException
        ? String.valueOf(cause.getMessage())
        : "the TLS files of the %s port are refused: %s".formatted(listener, cause);
  }

  private void onUsable() {
    problem = "";
    ofNode.onUnusable(listener, problem);
  }

  private void keep(String reason) {
    // The first check may have come between the copies of a certificate and of its key.
    if (reason.equals(problem)) {
      ofNode.onUnusable(listener, reason);
    } else {
      LOG.warn("keeping the old certificates: listener={} cause={}", listener, reason);
      problem = reason;
    }
  }
}
