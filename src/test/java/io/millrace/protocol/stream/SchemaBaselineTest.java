package io.millrace.protocol.stream;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.avro.SchemaNormalization;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Messages are told apart by the fingerprint of their schema, so within a protocol version no
 * schema may change. {@code ReleasedBaselinesTest} compares the schemas with each release.
 */
final class SchemaBaselineTest {
  @Test
  void shouldNeverChangeTheHandshake() {
    // then
    assertThat(MessageType.HELLO.fingerprint()).isEqualTo(0x5F057C803A27257BL);
    assertThat(MessageType.WELCOME.fingerprint()).isEqualTo(0x16A22CD654D7FB11L);
  }

  @ParameterizedTest
  @EnumSource
  void shouldListTheFingerprintOfItsSchema(MessageType type) {
    // when
    long computed = SchemaNormalization.parsingFingerprint64(type.schema());

    // then
    assertThat(type.fingerprint()).as("write 0x%016xL", computed).isEqualTo(computed);
  }
}
