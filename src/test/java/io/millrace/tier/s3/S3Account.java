package io.millrace.tier.s3;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** The settings for a store on this machine, which name all that the SDK would look up. */
public final class S3Account {
  static final String KEY = "testkey";
  static final String SECRET = "testsecret";
  static final String BUCKET = "history";

  static {
    System.setProperty("aws.disableEc2Metadata", "true");
  }

  private S3Account() {}

  /** Writes a credentials file into the folder, and returns a broker's settings. */
  public static Map<String, String> settings(int port, String prefix, Path folder)
      throws IOException {
    Path file = folder.resolve("credentials");
    writeKeys(file, KEY, SECRET);
    return new HashMap<>(
        Map.of(
            "remote.storage.url",
            "s3://" + BUCKET + "/" + prefix,
            "remote.storage.s3.endpoint",
            "http://127.0.0.1:" + port,
            "remote.storage.s3.region",
            "us-east-1",
            "remote.storage.s3.path.style",
            "true",
            "remote.storage.s3.credentials.file",
            file.toString()));
  }

  static void writeKeys(Path file, String key, String secret) throws IOException {
    Files.writeString(
        file,
        "[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n".formatted(key, secret));
  }
}
