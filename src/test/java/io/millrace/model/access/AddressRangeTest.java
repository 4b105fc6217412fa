package io.millrace.model.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressRangeTest {
  @ParameterizedTest
  @CsvSource({
    "::1, 0:0:0:0:0:0:0:1, true",
    "::ffff:10.0.0.1, 10.0.0.1, true",
    "fe80::/10, fe80:0:0:0:0:0:0:7%eth0, true",
    "192.168.0.0/23, 192.168.1.255, true",
    "192.168.0.0/23, 192.168.2.0, false",
    "10.0.0.1/32, 10.0.0.0, false",
    "0.0.0.0/0, 255.255.255.255, true",
    "0.0.0.0/0, ::1, false",
    "::/0, 10.0.0.1, false",
    "0.0.0.0/0, *, false"
  })
  void shouldContainTheAddressesWithItsPrefix(String range, String address, boolean expected) {
    assertThat(AddressRange.parse(range).orElseThrow().contains(address)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "localhost",
        "10.0.0",
        "010.0.0.1",
        "10.0.0.0/33",
        "10.0.0.0/",
        "10.0.0.0/-1",
        "/8",
        "::/129",
        ":::",
        "::ffff:10.0.0.0/24",
        "10.0.0.0/8/8"
      })
  void shouldReadNoOtherText(String text) {
    assertThat(AddressRange.parse(text)).isEmpty();
  }
}
