package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LoggerNamesTest {

  @Test
  void shouldBeTheNamesOfThePublicClasses() {
    assertThat(LoggerNames.PRODUCER).isEqualTo(Producer.class.getName());
    assertThat(LoggerNames.CONSUMER).isEqualTo(Consumer.class.getName());
    assertThat(LoggerNames.BLOCKING_CONSUMER).isEqualTo(BlockingConsumer.class.getName());
    assertThat(LoggerNames.GROUP_WORKER).isEqualTo(GroupWorker.class.getName());
    assertThat(LoggerNames.JOB_WORKER).isEqualTo(JobWorker.class.getName());
  }
}
