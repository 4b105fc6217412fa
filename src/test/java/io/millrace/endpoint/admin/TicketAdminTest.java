package io.millrace.endpoint.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.model.access.Operation;
import io.millrace.model.access.Scope;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The keys that the holder of a ticket may write. */
class TicketAdminTest {
  private static final List<String> OWN = List.of("ann/");
  private static final String IS_OWNER = "value.owner = 'ann'";

  private static Scope scope(
      String operation, List<String> read, String where, List<String> written) {
    return TicketAdmin.scope(
        List.of("orders"), List.of("read", operation), read, where, null, written);
  }

  @ParameterizedTest
  @ValueSource(strings = {"write", "all"})
  void shouldWriteOnlyTheKeysThatItReads(String operation) {
    assertThat(scope(operation, OWN, null, null).writeKeyPrefixes()).containsExactly("ann/");
    assertThat(scope(operation, OWN, IS_OWNER, null).writeKeyPrefixes()).containsExactly("ann/");
  }

  @ParameterizedTest
  @ValueSource(strings = {"write", "all"})
  void shouldRefuseToOverwriteWhatOnlyAConditionHides(String operation) {
    assertThatThrownBy(() -> scope(operation, null, IS_OWNER, null))
        .hasMessageContainingAll("writeKeyPrefixes", "write-all-keys");
  }

  @Test
  void shouldKeepGivenPrefixes() {
    assertThat(scope("write", OWN, null, List.of("inbox/")).writeKeyPrefixes())
        .containsExactly("inbox/");
    assertThat(scope("write", null, IS_OWNER, OWN).writeKeyPrefixes()).containsExactly("ann/");
  }

  @Test
  void shouldLeaveReadersAndUnrestrictedWritersAsTheyAre() {
    assertThat(scope("describe", OWN, null, null).writeKeyPrefixes()).isEmpty();
    assertThat(scope("describe", null, IS_OWNER, null).where()).isEqualTo(IS_OWNER);
    assertThat(scope("write", null, null, null).limits(Operation.WRITE)).isFalse();
    assertThat(scope("all", null, null, null).operations()).contains(Operation.ALL);
  }

  @Test
  void shouldWriteAllKeysOnRequest() {
    // when
    Scope scope = scope("write-all-keys", OWN, IS_OWNER, null);

    // then
    assertThat(scope.operations()).containsExactlyInAnyOrder(Operation.READ, Operation.WRITE);
    assertThat(scope.limits(Operation.WRITE)).isFalse();
    assertThatThrownBy(() -> scope("write-all-keys", OWN, null, OWN))
        .hasMessageContaining("contradicts");
  }

  @Test
  void shouldSayHowToWriteAllKeysInPlaceOfAnEmptyPrefix() {
    assertThatThrownBy(() -> scope("write", null, IS_OWNER, List.of("")))
        .hasMessageEndingWith("leave it out and use the operation write-all-keys");
  }
}
