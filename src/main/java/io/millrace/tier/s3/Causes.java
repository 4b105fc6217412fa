package io.millrace.tier.s3;

import static io.millrace.model.config.RemoteSettings.S3_CREDENTIALS_CHAIN;
import static io.millrace.model.config.RemoteSettings.S3_CREDENTIALS_FILE;
import static io.millrace.model.config.RemoteSettings.S3_ENCRYPTION;
import static io.millrace.model.config.RemoteSettings.S3_ENDPOINT;
import static io.millrace.model.config.RemoteSettings.S3_PATH_STYLE;
import static io.millrace.model.config.RemoteSettings.S3_PROXY;
import static io.millrace.model.config.RemoteSettings.S3_REGION;
import static io.millrace.model.config.RemoteSettings.S3_TIMEOUT_MS;
import static io.millrace.model.config.RemoteSettings.STORAGE_URL;

import io.millrace.model.config.SettingValues;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;

/** The causes of failed requests in an operator's words, with the setting to look at. */
final class Causes {
  static final String NOT_S3 = "its reply is not that of an S3 store; check " + S3_ENDPOINT;

  private static final int MAX_QUOTED = 300;

  /** For texts whose end matters: AWS's denials, and the reasons of six providers. */
  private static final int MAX_REASONS = 2_000;

  private static final String NO_CREDENTIALS =
      "Unable to load credentials from any of the providers";

  private Causes() {}

  /** S3's name of an error; empty if the reply has none. */
  static String codeOf(AwsServiceException refusal) {
    return Optional.ofNullable(refusal.awsErrorDetails())
        .map(AwsErrorDetails::errorCode)
        .orElse("");
  }

  static String of(Throwable failure, SettingValues settings) {
    if (failure instanceof AwsServiceException refusal) {
      return ofRefusal(refusal, settings);
    } else if (failure instanceof UnknownHostException) {
      return "its host is unknown (%s); check %s, %s and %s"
          .formatted(failure.getMessage(), S3_ENDPOINT, S3_PATH_STYLE, S3_PROXY);
    } else if (failure instanceof ConnectException) {
      return "nothing accepts connections there; check %s and %s".formatted(S3_ENDPOINT, S3_PROXY);
    } else if (failure instanceof NoRouteToHostException) {
      return "there is no route to it; check %s and %s".formatted(S3_ENDPOINT, S3_PROXY);
    } else if (failure instanceof SocketTimeoutException) {
      return "it did not answer in time (%s is %s); if it is behind a proxy, check %s"
          .formatted(S3_TIMEOUT_MS, settings.get(S3_TIMEOUT_MS), S3_PROXY);
    } else if (failure instanceof SSLException) {
      return "TLS failed (%s); check %s, and that Java trusts the store's certificate"
          .formatted(quote(failure.getMessage()), S3_ENDPOINT);
    } else if (failure instanceof SdkException own
        && String.valueOf(own.rawMessage()).startsWith(NO_CREDENTIALS)) {
      return "AWS's credential chain finds none, and cannot use profiles for single sign-on: "
          + reasonsOfProviders(own.rawMessage());
    } else if (failure.getCause() != null) {
      return of(failure.getCause(), settings);
    }
    return quote(failure instanceof SdkException own ? own.rawMessage() : failure.getMessage());
  }

  /** Leaves out the list of the providers, with which the SDK's message begins. */
  private static String reasonsOfProviders(String message) {
    return quote(message.substring(message.indexOf(": [") + 1), MAX_REASONS);
  }

  private static String ofRefusal(AwsServiceException refusal, SettingValues settings) {
    String code = codeOf(refusal);
    String credentials =
        "check "
            + (settings.get(S3_CREDENTIALS_CHAIN)
                ? "what AWS's credential chain finds"
                : S3_CREDENTIALS_FILE);
    String why =
        switch (code) {
          case "" -> refusal.statusCode() >= 500 ? "it is out of service" : NOT_S3;
          case "NoSuchBucket" -> "the bucket does not exist; create it, or correct " + STORAGE_URL;
          case "InvalidAccessKeyId" -> "it does not know the access key; " + credentials;
          case "SignatureDoesNotMatch" -> "the secret key is wrong; " + credentials;
          case "ExpiredToken", "InvalidToken" -> "the session token is not valid; " + credentials;
          case "AccessDenied" ->
              "it denies these credentials that, and says \"%s\"; %s, the policies of the bucket and its KMS key, and %s"
                  .formatted(
                      quote(
                          Objects.requireNonNullElse(refusal.awsErrorDetails().errorMessage(), ""),
                          MAX_REASONS),
                      credentials,
                      S3_ENCRYPTION);
          case "PermanentRedirect",
              "AuthorizationHeaderMalformed",
              "IllegalLocationConstraintException" ->
              "the bucket is not in region %s; correct %s"
                  .formatted(settings.get(S3_REGION), S3_REGION);
          case "RequestTimeTooSkewed" -> "its clock and this node's differ too much";
          case "SlowDown" -> "it asks for fewer requests";
          default -> "it says \"" + quote(refusal.awsErrorDetails().errorMessage()) + "\"";
        };
    return "%s (%s)".formatted(why, quote(refusal.statusCode() + " " + code));
  }

  /** The words of a store or a library, as part of one line. */
  static String quote(@Nullable String text) {
    return quote(text, MAX_QUOTED);
  }

  private static String quote(@Nullable String text, int maxLength) {
    String line = String.valueOf(text).replaceAll("[\\p{Cc}\\p{Cf}\\s]+", " ").strip();
    return line.length() > maxLength ? line.substring(0, maxLength) + "..." : line;
  }
}
