package io.millrace.tier.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.model.config.BrokerSettings;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.profiles.ProfileFile;

class CausesTest {
  private static AwsCredentialsProvider failing(String reason) {
    return () -> {
      throw new IllegalStateException(reason);
    };
  }

  @Test
  void shouldGiveTheReasonOfEachProviderOfCredentials() {
    // given
    String profile =
        "[profile p0]\nsso_account_id=1\nsso_role_name=r\nsso_region=r\nsso_start_url=u";
    ProfileFile file =
        ProfileFile.builder().type(ProfileFile.Type.CONFIGURATION).content(profile).build();
    AwsCredentialsProvider chain =
        AwsCredentialsProviderChain.of(
            failing("no variable"),
            ProfileCredentialsProvider.builder().profileFile(file).profileName("p0").build(),
            failing("no role"));

    // when
    String cause =
        Causes.of(catchThrowable(chain::resolveCredentials), BrokerSettings.of(Map.of()));

    // then
    assertThat(cause)
        .contains("no variable", "'sso'", "no role", "single sign-on")
        .hasSizeLessThan(1_000);
  }
}
