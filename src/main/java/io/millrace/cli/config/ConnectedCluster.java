package io.millrace.cli.config;

import io.millrace.cli.apply.Cluster;
import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.LoginOptions;
import io.millrace.cli.common.RegistryOptions;
import io.millrace.cli.common.RegistryTls;
import io.millrace.cli.common.ServerStarter;
import io.millrace.client.Admin;
import io.millrace.client.ClientSettings;
import io.millrace.client.UserDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The connections of {@code export} and {@code apply}. The registry is sought when it is needed.
 */
public final class ConnectedCluster implements Cluster, AutoCloseable {
  static final String REGISTRY =
      "The URL of the broker's schema registry, if it is not at the advertised port.";

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private interface RegistrySearch {
    RegistryOptions find() throws InterruptedException;
  }

  private final AdminSession session;
  private final RegistrySearch search;
  private @Nullable RegistryOptions registry;

  private ConnectedCluster(AdminSession session, RegistrySearch search) {
    this.session = session;
    this.search = search;
  }

  static ConnectedCluster of(ClientOptions client, @Nullable String registry)
      throws InterruptedException {
    AdminSession session = AdminSession.waitingUpTo(TIMEOUT, client);
    return new ConnectedCluster(session, () -> client.brokersRegistry(registry, session.admin()));
  }

  /**
   * The broker in this process. Saved settings and variables may name another, and are not read.
   */
  public static ConnectedCluster of(ServerStarter.Running broker) throws InterruptedException {
    SettingValues server = broker.settings();
    Path file = Path.of(server.get(ServerSettings.DATA_DIR), "admin.properties");
    LoginOptions login = new LoginOptions(Files.exists(file) ? file : null);
    Map<String, String> tls = ownCertificate(server);
    boolean hasTls = server.get(ListenerSettings.TCP_TLS_ENABLE);
    Map<String, String> settings = new HashMap<>(login.settings(Map.of()));
    settings.put("client.id", "millrace-apply");
    settings.put(
        "bootstrap.servers",
        address(server.get(ListenerSettings.TCP_HOST), broker.tcpPort(), "tcp"));
    settings.put(ClientSettings.TLS_ENABLED.name(), String.valueOf(hasTls));
    if (hasTls) {
      settings.putAll(tls);
      settings.put(ClientSettings.TLS_VERIFY_HOSTNAME.name(), "false");
    }
    String scheme = server.get(ListenerSettings.HTTP_TLS_ENABLE) ? "https://" : "http://";
    return new ConnectedCluster(
        AdminSession.of(settings),
        () ->
            new RegistryOptions(
                scheme
                    + address(server.get(ListenerSettings.HTTP_HOST), broker.httpPort(), "http")
                    + "/registry",
                login,
                settings,
                tls));
  }

  private static Map<String, String> ownCertificate(SettingValues server) {
    String certificate = server.get(ListenerSettings.TLS_CERTIFICATE_FILE);
    return server.get(ListenerSettings.TLS_CLIENT_AUTH) == ListenerSettings.TlsClientAuth.REQUIRED
        ? Map.of(
            RegistryTls.TRUST,
            certificate,
            ClientSettings.TLS_CERTIFICATE_PEM.name(),
            certificate,
            ClientSettings.TLS_KEY_PEM.name(),
            server.get(ListenerSettings.TLS_KEY_FILE))
        : Map.of(RegistryTls.TRUST, certificate);
  }

  private static String address(String host, int port, String listener) {
    if (port < 0) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "--apply needs the listener that %s.port turns off".formatted(listener));
    }
    boolean isBareIpv6 = host.contains(":") && !host.startsWith("[");
    return AdminSession.reachable((isBareIpv6 ? "[" + host + "]" : host) + ":" + port, Map.of());
  }

  @Override
  public Admin admin() {
    return session.admin();
  }

  @Override
  public String registry(String method, String path, @Nullable JsonObject body) {
    try {
      if (registry == null) {
        registry = find();
      }
      return registry.send(method, path, body);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StreamException(ErrorCode.CLOSED, "interrupted", e);
    }
  }

  /** A registry that is not found must not read as a subject that is not found. */
  private RegistryOptions find() throws InterruptedException {
    try {
      RegistryOptions found = search.find();
      var _ = found.send("GET", "/", null);
      return found;
    } catch (StreamException e) {
      throw e.code() == ErrorCode.NOT_FOUND
          ? new StreamException(
              ErrorCode.INVALID_CONFIG,
              "the broker's schema registry is not found; say where it is with --registry",
              e)
          : e;
    }
  }

  @Override
  public boolean hasPassword(UserDetails user, String password) {
    return session.canLogIn(
        Map.of(
            ClientSettings.SASL_MECHANISM.name(),
            user.mechanisms().get(0).mechanismName(),
            ClientSettings.SASL_USERNAME.name(),
            user.name(),
            ClientSettings.SASL_PASSWORD.name(),
            password));
  }

  @Override
  public void startQueue(String queue, List<String> topics) {
    try {
      session.startQueue(queue, topics);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new StreamException(ErrorCode.CLOSED, "interrupted", e);
    }
  }

  @Override
  public void close() {
    session.close();
  }
}
