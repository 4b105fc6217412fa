package io.millrace.endpoint.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.login.TokenNames;
import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.client.TestClients;
import io.millrace.endpoint.InMemoryMetadata;
import io.millrace.endpoint.InMemoryPartitions;
import io.millrace.endpoint.access.AccessControl;
import io.millrace.endpoint.access.AccessJournal;
import io.millrace.endpoint.access.AuditTrail;
import io.millrace.log.ManualTime;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Principal;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.TestQuotas;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConnectionAdminTest {
  private final ManualTime time = new ManualTime();
  private final InMemoryMetadata metadata = new InMemoryMetadata(new InMemoryPartitions());
  private final Map<Long, Runnable> timers = new TreeMap<>();
  private final List<String> asked = new ArrayList<>();
  private final AccessControl control =
      new AccessControl(
          BrokerSettings.of(Map.of()),
          metadata,
          new TestQuotas().node(time),
          new AccessJournal(AuditTrail.NONE),
          TokenNames.NONE,
          time);

  private Future<?> disconnect(String user, String subject) {
    NodeReportClient nodes =
        (report, about) -> {
          asked.add(about);
          return Future.succeededFuture(new NodeReportClient.NodeReports(Map.of(), List.of()));
        };
    return new ConnectionAdmin(
            new AdminServices(
                TestClients.of(metadata, null, null, null, null, null, nodes),
                null,
                null,
                null,
                null,
                null,
                time,
                () -> 0,
                () -> 30_000,
                timers::put),
            control.of(
                Identity.of(new Principal(user)), "127.0.0.1", ConnectionAdmin.TO_DISCONNECT))
        .disconnect(subject);
  }

  @Test
  void shouldDelayOnlyTheDisconnectsBeyondAUsersRate() {
    // given
    IntStream.range(0, 1_000).forEach(i -> disconnect("shop", "user" + i));
    assertThat(asked).as("a burst").hasSize(1_000);
    asked.clear();
    timers.clear();

    // when
    List<Future<?>> late = List.of(disconnect("shop", "ann"), disconnect("shop", "bob"));
    disconnect("blog", "eve");

    // then
    assertThat(asked).containsExactly("eve");
    assertThat(timers).containsKeys(10L, 20L);
    assertThat(late).noneMatch(Future::isComplete);
    List.copyOf(timers.values()).forEach(Runnable::run);
    assertThat(asked).containsExactly("eve", "ann", "bob");
    assertThat(late).allMatch(Future::succeeded);
  }
}
