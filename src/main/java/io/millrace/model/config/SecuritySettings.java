package io.millrace.model.config;

import java.util.List;

/** The settings of access control. */
public final class SecuritySettings {
  public static final Setting<SecurityMode> SECURITY_MODE =
      Setting.choice("security.mode", SecurityMode.OPEN)
          .doc(
              "open: all may do everything. report: also logs what ACLs refuse. enforce: clients"
                  + " log in and ACLs hold; see admin.properties in data.dir.");
  public static final Setting<Boolean> SECURITY_ADMIN_RESET =
      Setting.bool("security.admin.reset", false)
          .doc(
              "Gives the user admin a new password at this start, for operators who are locked"
                  + " out.");
  public static final Setting<String> SECURITY_ADMIN_PASSWORD_FILE =
      Setting.text("security.admin.password.file", "")
          .doc(
              "File with the password that admin gets at each start; empty for a random one, once.");
  public static final Setting<String> SUPER_USERS =
      Setting.text("super.users", "")
          .doc("Users who may do everything, besides the admins: User:alice;Group:ops.");
  public static final Setting<Boolean> ALLOW_EVERYONE_IF_NO_ACL_FOUND =
      Setting.bool("allow.everyone.if.no.acl.found", false)
          .doc("Whether everyone may use topics, groups and transactional ids without any ACL.");

  public static final Setting<String> SSL_PRINCIPAL_MAPPING_RULES =
      Setting.text("ssl.principal.mapping.rules", "DEFAULT")
          .doc("How the distinguished name in a client's certificate becomes the user's name.");
  public static final Setting<String> OAUTH_JWKS_URL =
      Setting.text("sasl.oauthbearer.jwks.endpoint.url", "")
          .doc("Where the keys of the issuer of tokens are: an https, http or file URL.");
  public static final Setting<Long> OAUTH_JWKS_REFRESH_MS =
      Setting.longInteger(
              "sasl.oauthbearer.jwks.endpoint.refresh.ms", 3_600_000, 10_000, Long.MAX_VALUE)
          .doc("How often the keys of tokens are fetched again; also when a token has a new one.");
  public static final Setting<String> OAUTH_JWKS_CA_FILE =
      Setting.text("sasl.oauthbearer.jwks.endpoint.ca.file", "")
          .doc("PEM file of the authorities that are trusted for that URL; empty for the JDK's.");

  public static final Setting<String> OAUTH_JWKS_TOKEN_FILE =
      Setting.text("sasl.oauthbearer.jwks.endpoint.token.file", "")
          .doc("File of a bearer token for that URL, which is read for each fetch.");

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
          .doc("The claim of tokens that has the user's name.");
  public static final Setting<String> OAUTH_AUDIENCE_CLAIM =
      Setting.text("sasl.oauthbearer.aud.claim.name", "aud")
          .doc("The claim of tokens that has the audience; client_id in Cognito's access tokens.");

  public static final Setting<String> OAUTH_USER_PREFIX =
      Setting.text("sasl.oauthbearer.user.prefix", "")
          .doc(
              "Put before the user's name in a token, such as sso:, to keep it apart from others.");

  public static final Setting<List<String>> OAUTH_GROUPS_CLAIMS =
      Setting.list("sasl.oauthbearer.groups.claim.names", List.of())
          .doc("The claims of tokens that have groups or roles, such as realm_access.roles.");

  public static final Setting<GroupSeparator> OAUTH_GROUPS_SEPARATOR =
      Setting.choice("sasl.oauthbearer.groups.claim.separator", GroupSeparator.NONE)
          .doc("What is between the groups in a claim that is a string and not a list.");

  public static final Setting<Boolean> OAUTH_GROUPS_REQUIRED =
      Setting.bool("sasl.oauthbearer.groups.claim.required", false)
          .doc("Whether a token that lacks one of these claims is refused.");

  public static final Setting<String> OAUTH_GROUPS_PREFIX =
      Setting.text("sasl.oauthbearer.groups.prefix", "")
          .doc("Put before each group in a token, to keep it apart from those of other issuers.");

  public static final Setting<Integer> OAUTH_GROUPS_MAX =
      Setting.integer("sasl.oauthbearer.groups.max", 200, 1, 2_000)
          .doc("Maximum number of groups in a token; one with more is refused.");

  public static final Setting<String> OAUTH_ISSUERS_FILE =
      Setting.text("sasl.oauthbearer.issuers.file", "")
          .doc("YAML file of more issuers: for each a name with its sasl.oauthbearer settings.");

  public static final Setting<Integer> OAUTH_CLOCK_SKEW_SECONDS =
      Setting.integer("sasl.oauthbearer.clock.skew.seconds", 30, 0, 3_600)
          .doc("How much the issuer's clock may differ from this node's.");

  public static final Setting<Boolean> AUDIT_ENABLE =
      Setting.bool("audit.enable", false)
          .doc(
              "Writes log-ins, refusals, changes, and who reads and writes what, to audit/audit.log"
                  + " in data.dir.");
  public static final Setting<Boolean> AUDIT_STDOUT =
      Setting.bool("audit.stdout", false)
          .doc("With audit.enable, writes the audit log to standard output in place of files.");
  public static final Setting<Long> AUDIT_FILE_BYTES =
      Setting.longInteger("audit.file.bytes", 10_485_760, 1_024, Long.MAX_VALUE)
          .doc("Size at which another file of the audit log is begun.");
  public static final Setting<Integer> AUDIT_FILES_MAX =
      Setting.integer("audit.files.max", 10, 1, 10_000)
          .doc("Maximum number of files of the audit log; the oldest is deleted.");
  public static final Setting<Integer> AUDIT_QUEUE_EVENTS =
      Setting.integer("audit.queue.events", 10_000, 1, 10_000_000)
          .doc("Maximum number of events waiting for the audit log; more are only counted.");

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
}
