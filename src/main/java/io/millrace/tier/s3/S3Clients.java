package io.millrace.tier.s3;

import static io.millrace.model.config.RemoteSettings.S3_CREDENTIALS_CHAIN;
import static io.millrace.model.config.RemoteSettings.S3_CREDENTIALS_FILE;
import static io.millrace.model.config.RemoteSettings.S3_ENDPOINT;
import static io.millrace.model.config.RemoteSettings.S3_PATH_STYLE;
import static io.millrace.model.config.RemoteSettings.S3_REGION;

import io.millrace.model.config.SettingValues;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.LegacyMd5Plugin;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/** The configuration of the SDK's client. It takes nothing from {@code ~/.aws} unless asked to. */
final class S3Clients {
  private static final int ATTEMPTS = 3;
  private static final int CONFLICT = 409;

  private S3Clients() {}

  static S3Client of(SettingValues settings, SdkHttpClient http) {
    S3ClientBuilder client =
        S3Client.builder()
            .httpClient(http)
            .region(Region.of(settings.get(S3_REGION)))
            .forcePathStyle(settings.get(S3_PATH_STYLE))
            .credentialsProvider(
                settings.get(S3_CREDENTIALS_CHAIN)
                    ? DefaultCredentialsProvider.builder().build()
                    : new CredentialsFile(Path.of(settings.get(S3_CREDENTIALS_FILE))))
            // The mode "auto", which the environment may name, asks the instance's metadata.
            .defaultsMode(DefaultsMode.LEGACY)
            // Other stores than AWS's know only MD5, and no chunks (aws-sdk-java-v2#5805).
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .addPlugin(LegacyMd5Plugin.create())
            .serviceConfiguration(s3 -> s3.chunkedEncodingEnabled(false))
            .overrideConfiguration(
                all ->
                    all.retryStrategy(retries())
                        .defaultProfileFile(ProfileFile.aggregator().build()));
    String endpoint = settings.get(S3_ENDPOINT);
    return (endpoint.isEmpty() ? client : client.endpointOverride(URI.create(endpoint))).build();
  }

  /** Retries for a moment's trouble; callers wait out the rest without holding a thread. */
  private static RetryStrategy retries() {
    BackoffStrategy brief =
        BackoffStrategy.exponentialDelay(Duration.ofMillis(50), Duration.ofMillis(200));
    return AwsRetryStrategy.standardRetryStrategy().toBuilder()
        .maxAttempts(ATTEMPTS)
        .backoffStrategy(brief)
        .throttlingBackoffStrategy(brief)
        // The answer to one of two conditional puts at once.
        .retryOnException(
            failure ->
                failure instanceof AwsServiceException refusal && refusal.statusCode() == CONFLICT)
        .build();
  }
}
