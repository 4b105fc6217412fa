package io.millrace.model.config;

import java.util.List;

/** The settings of access control. */
public final class SecuritySettings {
  public static final Setting<SecurityMode> SECURITY_MODE =
      Setting.choice("security.mode", SecurityMode.OPEN)
          .doc(
              "open: no access control. report: logs what ACLs would deny. enforce: requires"
                  + " authentication and ACLs; see admin.properties in data.dir.");
  public static final Setting<Boolean> SECURITY_ADMIN_RESET =
      Setting.bool("security.admin.reset", false)
          .doc(
              "Resets the password of the user admin at startup, for operators who are locked"
                  + " out.");
  public static final Setting<String> SECURITY_ADMIN_PASSWORD_FILE =
      Setting.text("security.admin.password.file", "")
          .doc(
              "File with the admin password, applied at startup; if empty, a random password is"
                  + " generated once.");
  public static final Setting<PasswordApply> SECURITY_ADMIN_PASSWORD_APPLY =
      Setting.choice("security.admin.password.apply", PasswordApply.CHANGED)
          .doc(
              "always: the admin password file is applied at every startup. changed: only after"
                  + " an edit, or if admin is missing.");
  public static final Setting<String> SUPER_USERS =
      Setting.text("super.users", "")
          .doc("Users with all permissions, in addition to the admins: User:alice;Group:ops.");
  public static final Setting<Boolean> ALLOW_EVERYONE_IF_NO_ACL_FOUND =
      Setting.bool("allow.everyone.if.no.acl.found", false)
          .doc(
              "Whether all users may access topics, groups and transactional ids that have no"
                  + " ACLs.");

  public static final Setting<String> SSL_PRINCIPAL_MAPPING_RULES =
      Setting.text("ssl.principal.mapping.rules", "DEFAULT")
          .doc("Rules that map the distinguished name of a client certificate to a user name.");
  public static final Setting<String> OAUTH_JWKS_URL =
      Setting.text("sasl.oauthbearer.jwks.endpoint.url", "")
          .doc("URL of the OAuth token issuer's signing keys (JWKS): https, http or file.");
  public static final Setting<Long> OAUTH_JWKS_REFRESH_MS =
      Setting.longInteger(
              "sasl.oauthbearer.jwks.endpoint.refresh.ms", 3_600_000, 10_000, Long.MAX_VALUE)
          .doc(
              "Refresh interval of the JWKS; it is also refreshed when a token has an unknown"
                  + " key.");
  public static final Setting<String> OAUTH_JWKS_CA_FILE =
      Setting.text("sasl.oauthbearer.jwks.endpoint.ca.file", "")
          .doc(
              "PEM file with the trusted certificate authorities for the JWKS URL; empty for the"
                  + " JDK's.");

  public static final Setting<String> OAUTH_JWKS_TOKEN_FILE =
      Setting.text("sasl.oauthbearer.jwks.endpoint.token.file", "")
          .doc("File with a bearer token for the JWKS URL; it is read for each request.");

  public static final Setting<String> OAUTH_ISSUER =
      Setting.text("sasl.oauthbearer.expected.issuer", "")
          .doc("Only tokens of this issuer are accepted (claim iss).");
  public static final Setting<List<String>> OAUTH_AUDIENCE =
      Setting.list("sasl.oauthbearer.expected.audience", List.of())
          .doc("Only tokens for one of these audiences are accepted (claim aud).");
  public static final Setting<List<String>> OAUTH_ALGORITHMS =
      Setting.list("sasl.oauthbearer.expected.algorithms", List.of("RS256", "PS256", "ES256"))
          .doc("Only tokens signed by one of these algorithms are accepted.");
  public static final Setting<String> OAUTH_SUBJECT_CLAIM =
      Setting.text("sasl.oauthbearer.sub.claim.name", "sub")
          .doc("Token claim that contains the user name.");
  public static final Setting<String> OAUTH_AUDIENCE_CLAIM =
      Setting.text("sasl.oauthbearer.aud.claim.name", "aud")
          .doc("Token claim that contains the audience; client_id in Cognito's access tokens.");

  public static final Setting<String> OAUTH_USER_PREFIX =
      Setting.text("sasl.oauthbearer.user.prefix", "")
          .doc(
              "Prefix for user names from tokens, such as sso:, to distinguish them from other"
                  + " users.");

  public static final Setting<List<String>> OAUTH_GROUPS_CLAIMS =
      Setting.list("sasl.oauthbearer.groups.claim.names", List.of())
          .doc("Token claims that contain groups or roles, such as realm_access.roles.");

  public static final Setting<GroupSeparator> OAUTH_GROUPS_SEPARATOR =
      Setting.choice("sasl.oauthbearer.groups.claim.separator", GroupSeparator.NONE)
          .doc("Delimiter between groups in a claim that is a string instead of a list.");

  public static final Setting<Boolean> OAUTH_GROUPS_REQUIRED =
      Setting.bool("sasl.oauthbearer.groups.claim.required", false)
          .doc("Whether a token is rejected if one of the group claims is missing.");

  public static final Setting<String> OAUTH_GROUPS_PREFIX =
      Setting.text("sasl.oauthbearer.groups.prefix", "")
          .doc("Prefix for groups from tokens, to distinguish them from those of other issuers.");

  public static final Setting<Integer> OAUTH_GROUPS_MAX =
      Setting.integer("sasl.oauthbearer.groups.max", 200, 1, 2_000)
          .doc("Maximum number of groups in a token; one with more is rejected.");

  public static final Setting<String> OAUTH_ISSUERS_FILE =
      Setting.text("sasl.oauthbearer.issuers.file", "")
          .doc(
              "YAML file with additional issuers, each with a name and its sasl.oauthbearer"
                  + " settings.");

  public static final Setting<Integer> OAUTH_CLOCK_SKEW_SECONDS =
      Setting.integer("sasl.oauthbearer.clock.skew.seconds", 30, 0, 3_600)
          .doc("Allowed clock skew between the token issuer and this node.");

  public static final Setting<Boolean> AUDIT_ENABLE =
      Setting.bool("audit.enable", false)
          .doc(
              "Logs authentication, denied requests, changes, and read and write access to"
                  + " audit/audit.log in data.dir.");
  public static final Setting<Boolean> AUDIT_STDOUT =
      Setting.bool("audit.stdout", false)
          .doc("With audit.enable, writes the audit log to standard output in place of files.");
  public static final Setting<Long> AUDIT_FILE_BYTES =
      Setting.longInteger("audit.file.bytes", 10_485_760, 1_024, Long.MAX_VALUE)
          .doc("Size at which the audit log rolls to a new file.");
  public static final Setting<Integer> AUDIT_FILES_MAX =
      Setting.integer("audit.files.max", 10, 1, 10_000)
          .doc("Maximum number of files of the audit log; the oldest is deleted.");
  public static final Setting<Integer> AUDIT_QUEUE_EVENTS =
      Setting.integer("audit.queue.events", 10_000, 1, 10_000_000)
          .doc(
              "Maximum number of events queued for the audit log; further events are dropped and"
                  + " counted.");

  static final List<Setting<?>> ALL = Setting.constantsOf(SecuritySettings.class);

  private SecuritySettings() {}

  /** The character between the groups in a string. */
  public enum GroupSeparator {
    NONE,
    COMMA,
    SPACE
  }

  /** What a node demands of its clients. */
  public enum SecurityMode {
    OPEN,
    REPORT,
    ENFORCE
  }

  /** The startups at which admin gets the password of its file. */
  public enum PasswordApply {
    ALWAYS,
    CHANGED
  }
}
