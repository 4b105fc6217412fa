package io.millrace.tier.s3;

import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.RemoteSettings.Bucket;
import io.millrace.model.config.SettingValues;
import io.millrace.tier.BulkInput;
import io.millrace.tier.DamagedObjectException;
import io.millrace.tier.ExactInput;
import io.millrace.tier.MissingObjectException;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.SlowDownException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.ObjectStorageClass;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Object;

/**
 * An object store in a bucket. It checks what the SDK takes on trust: that a reply comes from a
 * store at all, and has the range, the length and the names that were asked for.
 */
public final class S3Store implements ObjectStore {
  /** S3's limit for one list or delete. */
  public static final int MAX_KEYS = 1_000;

  private static final int PRECONDITION_FAILED = 412;
  private static final int RANGE_NOT_SATISFIABLE = 416;
  private static final int UNAVAILABLE = 503;
  private static final Pattern CONTENT_RANGE =
      Pattern.compile("bytes (\\d{1,18})-(\\d{1,18})/(\\d{1,18}|\\*)");

  private final SettingValues settings;
  private final Bucket bucket;
  private final int pageSize;
  private final TimedHttpClient http;
  private final S3Client client;

  private S3Store(SettingValues settings, int pageSize) throws IOException {
    this.settings = settings;
    this.bucket = RemoteSettings.bucketOf(settings).orElseThrow();
    this.pageSize = pageSize;
    this.http =
        new TimedHttpClient(
            settings.get(RemoteSettings.S3_TIMEOUT_MS), settings.get(RemoteSettings.S3_PROXY));
    try {
      this.client = S3Clients.of(settings, http);
    } catch (RuntimeException e) {
      http.close();
      throw failure("use the store", e);
    }
  }

  /**
   * Opens the bucket that a node's settings name, without a request.
   *
   * @param pageSize the most names of a list or a delete, up to {@link #MAX_KEYS}
   */
  public static ObjectStore open(SettingValues settings, int pageSize) throws IOException {
    return new S3Store(settings, pageSize);
  }

  @Override
  public void put(String name, Content content) throws IOException {
    upload(name, content, PutObjectRequest.builder());
  }

  @Override
  public boolean putIfAbsent(String name, Content content) throws IOException {
    try {
      upload(name, content, PutObjectRequest.builder().ifNoneMatch("*"));
      return true;
    } catch (IOException e) {
      if (hasStatus(e.getCause(), PRECONDITION_FAILED)) {
        return false;
      }
      throw e;
    }
  }

  private void upload(String name, Content content, PutObjectRequest.Builder request)
      throws IOException {
    String action = "write " + name;
    String encryption = settings.get(RemoteSettings.S3_ENCRYPTION);
    if (encryption.equals("AES256") || encryption.equals("aws:kms")) {
      request.serverSideEncryption(encryption);
    } else if (!encryption.isEmpty()) {
      request.serverSideEncryption("aws:kms").ssekmsKeyId(encryption);
    }
    try (Body body = new Body(content)) {
      request.bucket(bucket.name()).key(bucket.prefix() + name).contentMD5(body.md5());
      RequestBody bytes =
          RequestBody.fromContentProvider(body, content.sizeBytes(), "application/octet-stream");
      if (call(action, () -> client.putObject(request.build(), bytes)).eTag() == null) {
        throw failure(action, Causes.NOT_S3);
      }
    }
  }

  @Override
  public InputStream get(String name) throws IOException {
    ResponseInputStream<GetObjectResponse> reply = download(name, null);
    Long sizeBytes = reply.response().contentLength();
    if (sizeBytes == null) {
      reply.abort();
      throw failure("read " + name, "its reply has no length, so truncation would go unnoticed");
    }
    return new Download(name, reply, sizeBytes);
  }

  @Override
  public InputStream range(String name, long position, long length) throws IOException {
    long last = position + Math.min(length - 1, Long.MAX_VALUE - position);
    ResponseInputStream<GetObjectResponse> reply;
    try {
      reply = download(name, "bytes=" + position + "-" + last);
    } catch (IOException e) {
      if (hasStatus(e.getCause(), RANGE_NOT_SATISFIABLE)) {
        return InputStream.nullInputStream();
      }
      throw e;
    }
    OptionalLong sizeBytes = sizeOfRange(reply.response(), position, last);
    if (sizeBytes.isEmpty()) {
      reply.abort();
      throw failure(
          "read " + name,
          "it ignores the header Range, and sends other bytes than %s to %s"
              .formatted(position, last));
    }
    return new Download(name, reply, sizeBytes.getAsLong());
  }

  /** Empty unless the reply is the range, or as much of it as the object has. */
  private static OptionalLong sizeOfRange(GetObjectResponse reply, long first, long last) {
    Long length = reply.contentLength();
    if (reply.contentRange() == null) {
      boolean isWhole = first == 0 && length != null && length - 1 <= last;
      return isWhole ? OptionalLong.of(Objects.requireNonNull(length)) : OptionalLong.empty();
    }
    Matcher sent = CONTENT_RANGE.matcher(reply.contentRange());
    if (!sent.matches()) {
      return OptionalLong.empty();
    }
    long end = sent.group(3).equals("*") ? last : Math.min(last, Long.parseLong(sent.group(3)) - 1);
    return Long.parseLong(sent.group(1)) == first && Long.parseLong(sent.group(2)) == end
        ? OptionalLong.of(Math.max(0, end - first + 1))
        : OptionalLong.empty();
  }

  private ResponseInputStream<GetObjectResponse> download(String name, @Nullable String range)
      throws IOException {
    try {
      return client.getObject(
          get -> get.bucket(bucket.name()).key(bucket.prefix() + name).range(range));
    } catch (RuntimeException e) {
      // Not every 404: a wrong bucket or server says nothing about the object.
      throw switch (e instanceof AwsServiceException refusal ? Causes.codeOf(refusal) : "") {
        case "NoSuchKey" -> new MissingObjectException(name);
        case "InvalidObjectState" -> DamagedObjectException.archived(name);
        default -> failure("read " + name, e);
      };
    }
  }

  @Override
  public Page list(String prefix, String after) throws IOException {
    String action = "list " + prefix + "*";
    ListObjectsV2Request.Builder request =
        ListObjectsV2Request.builder()
            .bucket(bucket.name())
            .prefix(bucket.prefix() + prefix)
            .startAfter(after.isEmpty() ? null : bucket.prefix() + after)
            .maxKeys(pageSize);
    for (String token = null; ; ) {
      ListObjectsV2Request next = request.continuationToken(token).build();
      ListObjectsV2Response reply = call(action, () -> client.listObjectsV2(next));
      List<Entry> names = new ArrayList<>();
      for (S3Object object : reply.contents()) {
        String key = String.valueOf(object.key());
        // Consoles, and stores on file systems, have keys for folders.
        if (!key.endsWith("/")) {
          if (!key.startsWith(bucket.prefix() + prefix) || key.equals(bucket.prefix() + after)) {
            throw failure(action, "it lists other names than were asked for");
          }
          names.add(
              new Entry(
                  key.substring(bucket.prefix().length()),
                  Objects.requireNonNullElse(object.size(), -1L),
                  object.storageClass() == ObjectStorageClass.GLACIER
                      || object.storageClass() == ObjectStorageClass.DEEP_ARCHIVE));
        }
      }
      if (reply.isTruncated() != null && !(reply.isTruncated() && names.isEmpty())) {
        return new Page(names, reply.isTruncated());
      } else if (reply.nextContinuationToken() == null
          || reply.nextContinuationToken().equals(token)) {
        throw failure(action, Causes.NOT_S3);
      }
      token = reply.nextContinuationToken();
    }
  }

  @Override
  public void delete(List<String> names) throws IOException {
    for (int from = 0; from < names.size(); from += pageSize) {
      List<ObjectIdentifier> keys =
          names.subList(from, Math.min(names.size(), from + pageSize)).stream()
              .map(name -> ObjectIdentifier.builder().key(bucket.prefix() + name).build())
              .toList();
      DeleteObjectsResponse reply =
          call(
              "delete " + names.get(from),
              () ->
                  client.deleteObjects(
                      all ->
                          all.bucket(bucket.name())
                              .delete(these -> these.objects(keys).quiet(true))));
      // The status is 200 also if single keys fail.
      for (S3Error error : reply.errors()) {
        if (!"NoSuchKey".equals(error.code())) {
          throw failure(
              "delete " + Causes.quote(error.key()),
              Causes.quote("it says \"%s\" (%s)".formatted(error.message(), error.code())));
        }
      }
    }
  }

  private <T> T call(String action, Supplier<T> request) throws IOException {
    try {
      return request.get();
    } catch (RuntimeException e) {
      throw failure(action, e);
    }
  }

  private static boolean hasStatus(@Nullable Throwable failure, int status) {
    return failure instanceof AwsServiceException refusal && refusal.statusCode() == status;
  }

  private IOException failure(String action, RuntimeException cause) {
    IOException failure = failure(action, Causes.of(cause, settings));
    if (hasStatus(cause, UNAVAILABLE)
        || (cause instanceof AwsServiceException refusal && refusal.isThrottlingException())) {
      failure = new SlowDownException(String.valueOf(failure.getMessage()));
    }
    failure.initCause(cause);
    return failure;
  }

  private IOException failure(String action, String why) {
    return new IOException("cannot %s in %s: %s".formatted(action, place(), why));
  }

  private String place() {
    String endpoint = settings.get(RemoteSettings.S3_ENDPOINT);
    String proxy = settings.get(RemoteSettings.S3_PROXY);
    return settings.get(RemoteSettings.STORAGE_URL)
        + (endpoint.isEmpty() ? "" : " at " + endpoint)
        + (proxy.isEmpty() ? "" : " through the proxy " + proxy);
  }

  @Override
  public void close() {
    client.close();
    http.close();
  }

  /** The content of a put, which the SDK opens for its signature and for each attempt. */
  private static final class Body implements ContentStreamProvider, AutoCloseable {
    private final Content content;
    private InputStream current = InputStream.nullInputStream();

    Body(Content content) {
      this.content = content;
    }

    /** Reads it once, so content that is damaged fails as itself, and before any request. */
    String md5() throws IOException {
      try {
        MessageDigest md5 = MessageDigest.getInstance("MD5");
        new DigestInputStream(reopen(), md5).transferTo(OutputStream.nullOutputStream());
        return Base64.getEncoder().encodeToString(md5.digest());
      } catch (NoSuchAlgorithmException e) {
        throw new IOException("this Java has no MD5, which uploads need", e);
      }
    }

    private InputStream reopen() throws IOException {
      current.close();
      current = new ExactInput(content.open(), content.sizeBytes(), "the content of an upload");
      return current;
    }

    @Override
    public InputStream newStream() {
      try {
        return reopen();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void close() throws IOException {
      current.close();
    }
  }

  /** The body of a reply. A close before its end drops the connection instead of draining it. */
  private final class Download extends BulkInput {
    private final String name;
    private final ResponseInputStream<GetObjectResponse> reply;
    private final ExactInput exact;

    Download(String name, ResponseInputStream<GetObjectResponse> reply, long sizeBytes) {
      this.name = name;
      this.reply = reply;
      this.exact = new ExactInput(reply, sizeBytes, "the reply for " + name + " from " + place());
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
      try {
        return exact.read(target, offset, length);
      } catch (RuntimeException e) {
        throw failure("read " + name, e);
      }
    }

    @Override
    public void close() throws IOException {
      if (exact.isAtEnd()) {
        reply.close();
      } else {
        reply.abort();
      }
    }
  }
}
