package io.millrace.workload;

import io.millrace.client.ClientSettings;
import io.millrace.model.TimeSource;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/**
 * The log-in of Millrace's clients as settings of Kafka's client, and the handler by which that
 * gets the token. Kafka's client creates the handler by its name.
 *
 * <p>Threading: Kafka's client calls the handler on its own threads.
 */
public final class KafkaLoginSettings implements AuthenticateCallbackHandler {
  /** Kafka's client asks again before this is over; the broker knows the real end. */
  private static final long LIFETIME_MS = 10_000;

  private SettingValues settings = ClientSettings.of(Map.of());

  /** The settings for the same log-in and TLS as a client with these has. */
  static Map<String, Object> of(Map<String, String> clientSettings) {
    SettingValues own = common(clientSettings);
    Map<String, Object> kafka = new HashMap<>();
    if (ClientSettings.token(own).isPresent()) {
      for (Setting<String> one :
          List.of(ClientSettings.SASL_TOKEN, ClientSettings.SASL_TOKEN_FILE)) {
        kafka.put(one.name(), own.get(one));
      }
      kafka.put("sasl.mechanism", OAuthBearerLoginModule.OAUTHBEARER_MECHANISM);
      kafka.put("sasl.jaas.config", OAuthBearerLoginModule.class.getName() + " required;");
      kafka.put("sasl.login.callback.handler.class", KafkaLoginSettings.class);
      kafka.put("sasl.login.refresh.min.period.seconds", "0");
      kafka.put("sasl.login.refresh.buffer.seconds", "0");
    } else if (!own.get(ClientSettings.SASL_JAAS_CONFIG).isEmpty()) {
      kafka.put("sasl.mechanism", own.get(ClientSettings.SASL_MECHANISM));
      kafka.put("sasl.jaas.config", own.get(ClientSettings.SASL_JAAS_CONFIG));
    } else if (!own.get(ClientSettings.SASL_USERNAME).isEmpty()) {
      kafka.put("sasl.mechanism", own.get(ClientSettings.SASL_MECHANISM));
      kafka.put("sasl.jaas.config", jaasConfig(own));
    }
    if (!kafka.isEmpty()) {
      kafka.put(
          "security.protocol", own.get(ClientSettings.TLS_ENABLED) ? "SASL_SSL" : "SASL_PLAINTEXT");
    }
    if (!own.get(ClientSettings.TLS_TRUST_PEM).isEmpty()) {
      kafka.put("ssl.truststore.type", "PEM");
      kafka.put("ssl.truststore.location", own.get(ClientSettings.TLS_TRUST_PEM));
    }
    return kafka;
  }

  private static String jaasConfig(SettingValues own) {
    boolean isPlain = own.get(ClientSettings.SASL_MECHANISM).equals("PLAIN");
    return "%s required username=\"%s\" password=\"%s\";"
        .formatted(
            (isPlain ? PlainLoginModule.class : ScramLoginModule.class).getName(),
            escaped(own.get(ClientSettings.SASL_USERNAME)),
            escaped(ClientSettings.password(own)));
  }

  private static String escaped(String text) {
    return text.replace("\\", "\\\\").replace("\"", "\\\"");
  }

  private static SettingValues common(Map<String, String> given) {
    Map<String, String> known = new HashMap<>(given);
    known.keySet().retainAll(ClientSettings.all().stream().map(Setting::name).toList());
    return ClientSettings.of(known);
  }

  @Override
  public void configure(Map<String, ?> kafka, String mechanism, List<AppConfigurationEntry> jaas) {
    settings =
        ClientSettings.of(
            Stream.of(ClientSettings.SASL_TOKEN.name(), ClientSettings.SASL_TOKEN_FILE.name())
                .collect(Collectors.toMap(name -> name, name -> String.valueOf(kafka.get(name)))));
  }

  @Override
  public void handle(Callback[] callbacks) throws UnsupportedCallbackException {
    for (Callback callback : callbacks) {
      if (!(callback instanceof OAuthBearerTokenCallback wanted)) {
        throw new UnsupportedCallbackException(callback);
      }
      long nowMs = TimeSource.SYSTEM.wallClockMs();
      String token = ClientSettings.token(settings).orElseThrow();
      wanted.token(
          new BasicOAuthBearerToken(token, Set.of(), nowMs + LIFETIME_MS, "millrace", nowMs));
    }
  }

  @Override
  public void close() {
    // Nothing is open.
  }
}
