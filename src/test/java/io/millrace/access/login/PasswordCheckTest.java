package io.millrace.access.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.access.AccessImage;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

final class PasswordCheckTest {
  @Test
  void shouldKeepNothingOfADeletedUserOnceAnotherLogsIn() {
    // given
    TestUsers users = new TestUsers();
    users.set("staying", "secret");
    users.set("leaving", "secret");
    users.set("coming", "secret");
    AtomicReference<AccessImage> image = new AtomicReference<>(users.get());
    PasswordCheck check = new PasswordCheck(new Verifiers(image::get));
    assertThat(check.isRight("staying", "secret")).isTrue();
    assertThat(check.isRight("leaving", "secret")).isTrue();

    // when
    image.set(users.get().withoutUser("leaving"));
    assertThat(check.isRight("coming", "secret")).isTrue();

    // then
    image.set(users.get()); // With its former verifier, a hash that was kept would count again.
    assertThat(check.wasRight("leaving", "secret")).isFalse();
    assertThat(check.wasRight("staying", "secret")).isTrue();
  }
}
