package io.millrace.endpoint.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.login.TokenNames;
import io.millrace.bus.client.GroupClient;
import io.millrace.bus.client.TestClients;
import io.millrace.endpoint.InMemoryMetadata;
import io.millrace.endpoint.InMemoryPartitions;
import io.millrace.endpoint.access.AccessControl;
import io.millrace.endpoint.access.AccessJournal;
import io.millrace.endpoint.access.AuditTrail;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.model.Lease;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Principal;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.TestQuotas;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Groups on a node whose coordinators do not answer. */
class GroupAdminTest {
  private final List<Runnable> timers = new ArrayList<>();
  private long leaseLapsedMs;

  private GroupAdmin admin() {
    GroupClient silent =
        (GroupClient)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {GroupClient.class},
                (self, method, arguments) -> Promise.promise().future());
    Lease lease =
        new Lease() {
          @Override
          public boolean isValid() {
            return leaseLapsedMs == 0;
          }

          @Override
          public long lapsedMs() {
            return leaseLapsedMs;
          }
        };
    InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryPartitions());
    ClientAccess access =
        new AccessControl(
                BrokerSettings.of(Map.of()),
                metadata,
                new TestQuotas().node(TimeSource.SYSTEM),
                new AccessJournal(AuditTrail.NONE),
                TokenNames.NONE,
                TimeSource.SYSTEM)
            .of(Identity.of(Principal.ANONYMOUS), "127.0.0.1", GroupAdmin.TO_DESCRIBE);
    return new GroupAdmin(
        new AdminServices(
            TestClients.of(metadata, null, silent),
            null,
            null,
            null,
            null,
            lease,
            TimeSource.SYSTEM,
            () -> 2,
            () -> 30_000,
            (delayMs, task) -> timers.add(task)),
        access);
  }

  private void runTimers() {
    List<Runnable> due = List.copyOf(timers);
    timers.clear();
    due.forEach(Runnable::run);
  }

  @Test
  void shouldWaitWhileItHasALeaseAndThenRefuseWithTheReason() {
    // given
    List<Future<?>> answers = List.of(admin().overview(), admin().progress("g"));
    runTimers();
    assertThat(answers).noneMatch(Future::isComplete);

    // when
    leaseLapsedMs = 1;
    runTimers();

    // then
    assertThat(answers)
        .allSatisfy(
            answer ->
                assertThat(answer.cause())
                    .hasMessageContainingAll("node 2 has no lease", "no majority"));
    assertThat(timers).isEmpty();
  }
}
