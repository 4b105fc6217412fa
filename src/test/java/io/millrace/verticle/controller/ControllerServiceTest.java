package io.millrace.verticle.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.metadata.BrokerSupervisor;
import io.millrace.metadata.Controller;
import io.millrace.metadata.ControllerDriver;
import io.millrace.metadata.ImageApplier;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.Proposal;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.image.ProcessIncarnation;
import io.millrace.testing.MonotonicTime;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ControllerServiceTest {
  private static final NodeId NODE = new NodeId(0);

  private final LosingLog log = new LosingLog();
  private final ControllerDriver driver =
      new ControllerDriver(
          NODE,
          log,
          new Controller(BrokerSettings.of(Map.of()), new SplittableRandom(1)),
          state -> {},
          failure -> {});
  private final BrokerSupervisor supervisor = new BrokerSupervisor(driver, 3_000, 1_000);
  private final ControllerService service =
      new ControllerService(driver, supervisor, (MonotonicTime) () -> 0);

  @Test
  void shouldHaveAHandlerForEveryCommand() {
    // when
    Class<?>[] commands = ControllerCommand.class.getPermittedSubclasses();

    // then
    assertThat(commands).isNotEmpty().allMatch(service::handles);
  }

  /** So that whoever asked knows to ask again. */
  @Test
  void shouldSayWithItsCodeThatWhatItDecidedGotLost() {
    // given
    driver.start();
    driver.execute(controller -> controller.initialize("cluster"));
    log.loses = true;

    // when
    Future<ControllerResult> answer = register();

    // then
    assertThat(answer.cause())
        .isInstanceOfSatisfying(
            StreamException.class,
            error -> assertThat(error.code()).isEqualTo(ErrorCode.LEADER_NOT_AVAILABLE));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldConfirmATopicWhenTheBrokersKnowItOrAfterAWhile(boolean isReported) {
    // given
    driver.start();
    driver.execute(controller -> controller.initialize("cluster"));
    long life = ((ControllerResult.Registered) register().result()).incarnation();
    supervisor.onLeading(driver.committed(), 0);
    reportImage(life);
    supervisor.onImage(driver.committed(), 0);
    Future<ControllerResult> created =
        service.execute(
            new ControllerCommand.CreateTopic(new TopicName("t"), 1, 1, Map.of(), false));
    assertThat(created.isComplete()).as("%s", created).isFalse();

    // when
    if (isReported) {
      reportImage(life);
    } else {
      supervisor.tick(2_000_000_000L);
    }

    // then
    assertThat(created.succeeded()).isTrue();
  }

  private void reportImage(long life) {
    supervisor.onHeartbeat(
        new HeartbeatRequest(
            NODE, life, true, false, Map.of(), driver.committed().version(), false),
        0);
  }

  private Future<ControllerResult> register() {
    return service.execute(
        new ControllerCommand.RegisterBroker(
            "cluster",
            new BrokerRegistration(
                NODE,
                "disk",
                Optional.empty(),
                List.of(),
                MetadataState.SUPPORTED_VERSION,
                false,
                new ProcessIncarnation(1, "life"))));
  }

  /** A log that this node leads, and that loses proposals when a test says so. */
  private static final class LosingLog implements MetadataLog {
    private MetadataState state = MetadataState.empty();
    private Listener listener;
    private boolean loses;

    @Override
    public CompletionStage<Outcome> propose(Proposal proposal) {
      if (loses) {
        return CompletableFuture.failedFuture(new StreamException(ErrorCode.LEADER_NOT_AVAILABLE));
      }
      state = ImageApplier.apply(state, state.index() + 1, proposal);
      listener.onState(state);
      return CompletableFuture.completedFuture(Outcome.APPLIED);
    }

    @Override
    public CompletionStage<MetadataState> readBarrier() {
      return CompletableFuture.completedFuture(state);
    }

    @Override
    public CompletionStage<Void> confirmLeadership() {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> changeMembers(LogMembers members) {
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void subscribe(Listener newListener) {
      listener = newListener;
      newListener.onState(state);
      newListener.onElected(1);
    }

    @Override
    public CompletionStage<Void> close() {
      return CompletableFuture.completedFuture(null);
    }
  }
}
