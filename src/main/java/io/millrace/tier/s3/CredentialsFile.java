package io.millrace.tier.s3;

import io.millrace.model.config.RemoteSettings;
import io.millrace.model.system.UserText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileProperty;

/**
 * The keys of the default profile in a file, which is read for each request. The SDK's own reader
 * would also follow a profile to a program, a role or the instance's metadata.
 */
final class CredentialsFile implements AwsCredentialsProvider {

  private final Path file;

  CredentialsFile(Path file) {
    this.file = file;
  }

  @Override
  public AwsCredentials resolveCredentials() {
    Map<String, String> profile = read();
    String id = profile.getOrDefault(ProfileProperty.AWS_ACCESS_KEY_ID, "");
    String secret = profile.getOrDefault(ProfileProperty.AWS_SECRET_ACCESS_KEY, "");
    String token = profile.getOrDefault(ProfileProperty.AWS_SESSION_TOKEN, "");
    if (id.isBlank() || secret.isBlank()) {
      throw lacksKeys();
    }
    return token.isBlank()
        ? AwsBasicCredentials.create(id, secret)
        : AwsSessionCredentials.create(id, secret, token);
  }

  private Map<String, String> read() {
    try {
      byte[] text = UserText.read(file).getBytes(StandardCharsets.UTF_8);
      return ProfileFile.builder()
          .type(ProfileFile.Type.CREDENTIALS)
          .content(new ByteArrayInputStream(text))
          .build()
          .profile("default")
          .map(Profile::properties)
          .orElse(Map.of());
    } catch (IOException e) {
      throw unusable(Files.exists(file) ? "cannot be read" : "does not exist");
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw lacksKeys(); // Without the parser's words, which might quote a secret.
    }
  }

  private SdkClientException lacksKeys() {
    return unusable(
        "needs the lines [default], aws_access_key_id=... and aws_secret_access_key=...");
  }

  private SdkClientException unusable(String why) {
    return SdkClientException.create(
        "the file %s (%s) %s".formatted(file, RemoteSettings.S3_CREDENTIALS_FILE, why));
  }
}
