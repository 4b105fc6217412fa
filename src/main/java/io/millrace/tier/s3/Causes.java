package io.millrace.tier.s3;

import static io.millrace.model.config.RemoteSettings.S3_CREDENTIALS_CHAIN;
import static io.millrace.model.config.RemoteSettings.S3_CREDENTIALS_FILE;
import static io.millrace.model.config.RemoteSettings.S3_ENDPOINT;
import static io.millrace.model.config.RemoteSettings.S3_PATH_STYLE;
import static io.millrace.model.config.RemoteSettings.S3_REGION;
import static io.millrace.model.config.RemoteSettings.S3_TIMEOUT_MS;
import static io.millrace.model.config.RemoteSettings.STORAGE_URL;

import io.millrace.model.config.SettingValues;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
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
      return "its host is unknown (%s); check %s and %s"
          .formatted(failure.getMessage(), S3_ENDPOINT, S3_PATH_STYLE);
    } else if (failure instanceof ConnectException) {
      return "nothing accepts connections there; check " + S3_ENDPOINT;
    } else if (failure instanceof SocketTimeoutException) {
      return "it did not answer in time (%s is %s)"
          .formatted(S3_TIMEOUT_MS, settings.get(S3_TIMEOUT_MS));
    } else if (failure instanceof SSLException) {
      return "TLS failed (%s); check %s, and that Java trusts the store's certificate"
          .formatted(quote(failure.getMessage()), S3_ENDPOINT);
    } else if (failure.getCause() != null) {
      return of(failure.getCause(), settings);
    }
    return quote(failure instanceof SdkException own ? own.rawMessage() : failure.getMessage());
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
              "it denies these credentials that; " + credentials + " and the bucket's policy";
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
    String line = String.valueOf(text).replaceAll("[\\p{Cc}\\p{Cf}\\s]+", " ").strip();
    return line.length() > MAX_QUOTED ? line.substring(0, MAX_QUOTED) + "..." : line;
  }
}
