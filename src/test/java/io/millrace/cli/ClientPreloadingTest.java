package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ClientPreloadingTest {
  @Test
  void shouldSkipAClassThatDoesNotExist() {
    // then
    assertThat(ClientPreloading.load("io.millrace.client.Missing")).isFalse();
  }

  @Test
  void shouldFindNearlyAllListedClasses() {
    // when
    List<String> listed = ClientPreloading.listedClasses();

    // then
    assertThat(listed)
        .filteredOn(name -> !ClientPreloading.load(name))
        .as("missing classes; see listedClasses for a new list")
        .hasSizeLessThan(listed.size() / 20);
  }
}
