package io.millrace.model.config;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The settings of the object store, which holds the history and the backup of tiered topics. */
public final class RemoteSettings {
  private static final Pattern BUCKET =
      Pattern.compile("s3://([\\w.-]{1,255})(?:/([\\w./=-]{0,500}))?");

  public static final Setting<String> STORAGE_URL =
      Setting.text("remote.storage.url", "")
          .restricted("s3://BUCKET/PREFIX or a directory", RemoteSettings::isUrl)
          .doc(
              "Object store: s3://BUCKET/PREFIX, or a shared directory. If empty, a single node"
                  + " uses remote in data.dir, which is not a backup.");
  public static final Setting<String> S3_ENDPOINT =
      Setting.text("remote.storage.s3.endpoint", "")
          .restricted("http[s]://HOST[:PORT][/PATH]", RemoteSettings::isEndpoint)
          .doc("URL of an S3-compatible store, such as https://s3.example.com; empty for AWS.");
  public static final Setting<String> S3_REGION =
      Setting.text("remote.storage.s3.region", "us-east-1")
          .restricted("letters, digits and -", text -> text.matches("[A-Za-z0-9-]{1,63}"))
          .doc("Region of the bucket.");
  public static final Setting<Boolean> S3_PATH_STYLE =
      Setting.bool("remote.storage.s3.path.style", false)
          .doc(
              "Whether to use path-style bucket addressing, which many S3-compatible stores"
                  + " require.");
  public static final Setting<String> S3_CREDENTIALS_FILE =
      Setting.text("remote.storage.s3.credentials.file", "")
          .doc(
              "File with aws_access_key_id and aws_secret_access_key under [default]; changes"
                  + " take effect immediately.");
  public static final Setting<Boolean> S3_CREDENTIALS_CHAIN =
      Setting.bool("remote.storage.s3.credentials.chain", false)
          .doc(
              "Whether credentials come from AWS's default chain instead: environment, ~/.aws"
                  + " without single sign-on, or the role of the pod or instance.");
  public static final Setting<String> S3_ENCRYPTION =
      Setting.text("remote.storage.s3.encryption", "")
          .restricted(
              "AES256, aws:kms, or a KMS key's id, ARN or alias/NAME",
              text ->
                  text.matches(
                      "|AES256|aws:kms|(arn:|alias/|mrk-|\\p{XDigit}{8}-)[\\w:/-]{1,2000}"))
          .doc(
              "Server-side encryption of uploads: AES256, aws:kms, or the id, ARN or alias of a"
                  + " KMS key. If empty, the bucket's default applies.");
  public static final Setting<String> S3_PROXY =
      Setting.text("remote.storage.s3.proxy", "")
          .restricted("http[s]://HOST:PORT", RemoteSettings::isProxy)
          .doc(
              "Proxy for requests to the store, such as http://proxy:3128. If empty, HTTP_PROXY"
                  + " applies, also to HTTPS; HTTPS_PROXY is not read.");
  public static final Setting<Integer> S3_TIMEOUT_MS =
      Setting.integer("remote.storage.s3.timeout.ms", 30_000, 100, 3_600_000)
          .doc(
              "Timeout for a response from the object store. An upload gets this much time per 8"
                  + " MiB.");
  public static final Setting<Long> COPY_MAX_BYTES_PER_SECOND =
      Setting.longInteger(
              "remote.log.manager.copy.max.bytes.per.second", Long.MAX_VALUE, 1, Long.MAX_VALUE)
          .doc("Maximum average upload throughput of this node.");
  public static final Setting<Long> FETCH_MAX_BYTES_PER_SECOND =
      Setting.longInteger(
              "remote.log.manager.fetch.max.bytes.per.second", Long.MAX_VALUE, 1, Long.MAX_VALUE)
          .doc("Maximum average download throughput of this node.");
  public static final Setting<Long> CACHE_BYTES =
      Setting.longInteger("remote.cache.bytes", 1L << 30, 1 << 20, Long.MAX_VALUE)
          .doc("Size of the cache in data.dir for remote data that consumers read.");
  public static final Setting<Long> UPLOAD_INTERVAL_MS =
      Setting.longInteger("remote.upload.interval.ms", 300_000, 100, 86_400_000)
          .doc("Maximum delay before new records are uploaded, and the interval between backups.");
  public static final Setting<Long> BACKUP_RETENTION_MS =
      Setting.longInteger("remote.backup.retention.ms", 86_400_000, 0, Long.MAX_VALUE)
          .doc("Retention time of older backups, including their deleted records and topics.");

  static final List<Setting<?>> ALL = Setting.constantsOf(RemoteSettings.class);

  /**
   * A place in a store with S3's API.
   *
   * @param prefix empty, or ends with a slash
   */
  public record Bucket(String name, String prefix) {}

  private RemoteSettings() {}

  /** Stores and proxies differ in what they make of empty segments and of dots in a key. */
  private static boolean isUrl(String text) {
    return BUCKET.matcher(text).matches()
        ? !text.substring("s3://".length()).matches(".*/[./].*")
        : !text.matches("(?s)\\w{2,}:/.*|.*\\x00.*");
  }

  private static boolean isProxy(String text) {
    return text.isEmpty()
        || (isEndpoint(text)
            && text.matches("https?://[^/]+:[1-9]\\d*")
            && URI.create(text).getPort() <= 65_535);
  }

  private static boolean isEndpoint(String text) {
    try {
      return text.isEmpty()
          || (text.matches("https?://[^@?#]+") && new URI(text).getHost() != null);
    } catch (URISyntaxException e) {
      return false;
    }
  }

  /** The time after which a record that is not uploaded is late: it has missed two rounds. */
  public static long lateAfterMs(SettingValues settings) {
    return 2 * settings.get(UPLOAD_INTERVAL_MS) + 10_000;
  }

  /** The time between two sweeps of the store: a quarter of the backups' life, or six hours. */
  public static long sweepIntervalMs(SettingValues settings) {
    return Math.min(
        TimeUnit.HOURS.toMillis(6),
        Math.max(settings.get(UPLOAD_INTERVAL_MS), settings.get(BACKUP_RETENTION_MS) / 4));
  }

  /** The bucket of a node's store; empty if that is a directory. */
  public static Optional<Bucket> bucketOf(SettingValues settings) {
    Matcher url = BUCKET.matcher(settings.get(STORAGE_URL));
    if (!url.matches()) {
      return Optional.empty();
    }
    String path = Objects.requireNonNullElse(url.group(2), "");
    return Optional.of(
        new Bucket(url.group(1), path.isEmpty() || path.endsWith("/") ? path : path + "/"));
  }

  /** The place of a node's store; empty for a node of a cluster that names none. */
  public static String urlOf(SettingValues settings) {
    String url = settings.get(STORAGE_URL);
    return url.isEmpty() && settings.get(ClusterSettings.CLUSTER_SEEDS).isEmpty()
        ? Path.of(settings.get(ServerSettings.DATA_DIR), "remote").toString()
        : url;
  }
}
