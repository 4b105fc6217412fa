package io.millrace.access.login;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Principal;
import io.millrace.model.access.User;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SettingValues;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The principals of clients that connect with a certificate, named by the rules of Kafka (KIP-371).
 *
 * <p>Threading: thread-safe.
 */
public final class CertificatePrincipals {
  private static final Logger LOG = LoggerFactory.getLogger(CertificatePrincipals.class);

  /** The rule for the common name, wherever it is in a name without escapes. */
  static final String COMMON_NAME = "RULE:^(?:[^,\\\\]*,)*?CN=([^,\\\\]+)(,.*)?$/$1/";

  private static final int MAX_LOGGED = 1_000;

  private final SslPrincipalMapper mapper;
  private final TokenNames tokenNames;
  private final Set<String> logged = ConcurrentHashMap.newKeySet();

  /**
   * @throws StreamException INVALID_CONFIG if the rules cannot be read
   */
  public CertificatePrincipals(SettingValues settings, TokenNames tokenNames) {
    this.tokenNames = tokenNames;
    String rules = settings.get(SecuritySettings.SSL_PRINCIPAL_MAPPING_RULES);
    try {
      this.mapper = SslPrincipalMapper.fromRules(rules);
    } catch (IllegalArgumentException e) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s is '%s', expected rules such as %s,DEFAULT"
              .formatted(SecuritySettings.SSL_PRINCIPAL_MAPPING_RULES, rules, COMMON_NAME),
          e);
    }
  }

  /**
   * The principal of a client; anonymous without TLS or certificate, and if no rule applies to the
   * certificate.
   */
  public Principal of(@Nullable SSLSession session) {
    if (session == null) {
      return Principal.ANONYMOUS;
    }
    try {
      return of(session.getPeerPrincipal().getName());
    } catch (SSLPeerUnverifiedException e) {
      LOG.trace("a client has no certificate", e);
      return Principal.ANONYMOUS;
    }
  }

  /** The principal for the distinguished name in a certificate. */
  Principal of(String subject) {
    try {
      String name = mapper.getName(subject);
      return User.isReserved(name) || tokenNames.isOnlyForTokens(name)
          ? anonymous(subject, "no certificate proves that its owner is '" + name + "'")
          : new Principal(name);
    } catch (IOException e) {
      return anonymous(
          subject, "no rule of " + SecuritySettings.SSL_PRINCIPAL_MAPPING_RULES + " fits");
    }
  }

  /** Logs each certificate once: over HTTP it is asked for with every request. */
  private Principal anonymous(String subject, String reason) {
    if (logged.size() >= MAX_LOGGED) {
      logged.clear();
    }
    if (logged.add(subject)) {
      LOG.warn("the certificate of '{}' does not authenticate its client: {}", subject, reason);
    }
    return Principal.ANONYMOUS;
  }
}
