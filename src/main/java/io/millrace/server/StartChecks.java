package io.millrace.server;

import static io.millrace.model.config.ClusterSettings.CLUSTER_TLS_CA;
import static io.millrace.model.config.ClusterSettings.CLUSTER_TLS_CERTIFICATE;
import static io.millrace.model.config.ClusterSettings.CLUSTER_TLS_KEY;
import static io.millrace.model.config.ListenerSettings.TLS_CERTIFICATE_FILE;
import static io.millrace.model.config.ListenerSettings.TLS_CLIENT_AUTH;
import static io.millrace.model.config.ListenerSettings.TLS_CLIENT_CA_FILE;
import static io.millrace.model.config.ListenerSettings.TLS_ENGINE;
import static io.millrace.model.config.ListenerSettings.TLS_KEY_FILE;
import static io.millrace.model.config.ListenerSettings.TLS_SNI_CERTIFICATE_FILE;
import static io.millrace.model.config.ListenerSettings.TLS_SNI_KEY_FILE;
import static io.millrace.model.config.SecuritySettings.OAUTH_ISSUERS_FILE;
import static io.millrace.model.config.SecuritySettings.SECURITY_ADMIN_PASSWORD_FILE;

import io.millrace.cli.cluster.SettingsReader;
import io.millrace.cluster.ClusterTls;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ListenerSettings.TlsClientAuth;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The reading and the checks of a start, for the settings of a node on another machine. */
public final class StartChecks implements SettingsReader {
  @Override
  public Map<String, String> read(Optional<Path> configFile, List<String> flags) {
    return Configuration.given(configFile, flags);
  }

  @Override
  public List<String> problems(Map<String, String> given, Predicate<String> isHere) {
    // Whether BoringSSL loads depends on the node's machine.
    SettingValues settings = BrokerSettings.of(given).with(Map.of(TLS_ENGINE.name(), "jdk"));
    Predicate<Setting<String>> has = file -> isHere.test(settings.get(file));
    List<String> problems =
        SettingsCheck.outsideCluster(
            has.test(OAUTH_ISSUERS_FILE)
                ? settings
                : settings.with(Map.of(OAUTH_ISSUERS_FILE.name(), "")));
    problems.addAll(AdvertisedEndpoints.problems(settings));
    if (has.test(TLS_CERTIFICATE_FILE) && has.test(TLS_KEY_FILE)) {
      SettingsCheck.read(
          () -> TlsFiles.keyPair(settings, TLS_CERTIFICATE_FILE, TLS_KEY_FILE), problems);
    }
    if (has.test(TLS_SNI_CERTIFICATE_FILE) && has.test(TLS_SNI_KEY_FILE)) {
      SettingsCheck.read(
          () -> TlsFiles.keyPair(settings, TLS_SNI_CERTIFICATE_FILE, TLS_SNI_KEY_FILE), problems);
    }
    if (has.test(TLS_CLIENT_CA_FILE) && settings.get(TLS_CLIENT_AUTH) != TlsClientAuth.NONE) {
      SettingsCheck.read(() -> TlsFiles.authorities(settings, TLS_CLIENT_CA_FILE), problems);
    }
    if (has.test(CLUSTER_TLS_CERTIFICATE)
        && has.test(CLUSTER_TLS_KEY)
        && has.test(CLUSTER_TLS_CA)) {
      SettingsCheck.read(() -> ClusterTls.of(settings), problems);
    }
    if (has.test(SECURITY_ADMIN_PASSWORD_FILE)) {
      var _ = ListedUsers.of(Map.of(), settings, problems);
    }
    return problems;
  }
}
