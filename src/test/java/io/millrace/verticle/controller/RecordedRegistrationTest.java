package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.RegistrationRecord;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand.RegisterBroker;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.ProcessIncarnation;
import io.millrace.node.StoredNode;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RecordedRegistrationTest {
  private static final NodeId SELF = new NodeId(1);

  private final List<ProcessIncarnation> sent = new ArrayList<>();
  private final SimulatedDisk disk = new SimulatedDisk();
  private StoredNode node;

  @BeforeEach
  void join() throws IOException {
    node = StoredNode.joined(disk);
  }

  @Test
  void shouldRegisterAnUnansweredProcessBeforeItsOwnAndStoreBoth() throws IOException {
    // given
    ProcessIncarnation ended = node.register().own();
    RegistrationRecord record = node.register();

    // when
    Future<ControllerResult> answer =
        register(
            record, () -> Future.succeededFuture(new ControllerResult.Registered(sent.size(), 0)));

    // then
    assertThat(sent).containsExactly(ended, record.own());
    assertThat(answer.result()).isEqualTo(new ControllerResult.Registered(2, 0));
    assertThat(node.register().next().start()).isEqualTo(record.own().start() + 1);
  }

  @Test
  void shouldNotGetPastARefusalByTryingAgain() throws IOException {
    // given
    ProcessIncarnation ended = node.register().own();
    RegistrationRecord record = node.register();
    Supplier<Future<ControllerResult>> refusal =
        () ->
            Future.failedFuture(
                new StreamException(ErrorCode.DATA_DIRECTORY_INVALID, "superseded"));

    // when
    register(record, refusal);
    Future<ControllerResult> again = register(record, refusal);

    // then
    assertThat(again.cause()).hasMessageContainingAll("superseded", "millrace node rejoin");
    assertThat(sent)
        .extracting(ProcessIncarnation::start)
        .containsExactly(ended.start(), ended.start());
  }

  @Test
  void shouldNotAnswerWithAGrantThatItCouldNotStore() throws IOException {
    // given
    RegistrationRecord record = node.register();
    disk.failWhen(operation -> true);

    // when
    Future<ControllerResult> answer =
        register(record, () -> Future.succeededFuture(new ControllerResult.Registered(1, 0)));

    // then
    assertThat(answer.cause()).isInstanceOf(IOException.class);
  }

  private Future<ControllerResult> register(
      RegistrationRecord record, Supplier<Future<ControllerResult>> controller) {
    ControllerChannel channel =
        (command, timeoutMs) -> {
          sent.add(((RegisterBroker) command).registration().life());
          return controller.get();
        };
    BrokerRegistration registration =
        new BrokerRegistration(
            SELF,
            "disk",
            Optional.empty(),
            List.of(),
            MetadataState.SUPPORTED_VERSION,
            false,
            record.own());
    return new RecordedRegistration(channel, record, RecordedRegistrationTest::atOnce)
        .send(new RegisterBroker("cluster", registration), 1_000);
  }

  private static <T> Future<T> atOnce(Callable<T> task) {
    try {
      return Future.succeededFuture(task.call());
    } catch (Exception e) {
      return Future.failedFuture(e);
    }
  }
}
