package io.millrace.endpoint.access;

import io.millrace.access.Authorizer;
import io.millrace.access.login.TokenNames;
import io.millrace.bus.client.MetadataClient;
import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import io.millrace.model.access.AccessDecision;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.access.PatternType;
import io.millrace.model.access.Permission;
import io.millrace.model.access.Principal;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.quota.QuotaImage;
import io.millrace.quota.NodeQuotas;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Whether a client may write to a topic, among the ACLs of many others. */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class AccessBenchmark {
  private static final Principal USER = new Principal("load");
  private static final String ADDRESS = "10.0.0.1";
  private static final int ACLS = 1_000;

  @Param({"open", "enforce"})
  public String mode;

  private final AccessImage acls = AccessImage.EMPTY.withAcls(acls());
  private final Authorizer authorizer = new Authorizer(acls, Set.of(), false);
  private ClientAccess access;

  private static List<Acl> acls() {
    List<Acl> acls = new ArrayList<>(List.of(acl(PatternType.PREFIXED, "flights", USER)));
    for (int i = 1; i < ACLS; i++) {
      PatternType type = i % 3 == 0 ? PatternType.PREFIXED : PatternType.LITERAL;
      acls.add(acl(type, "topic-" + i, new Principal("user-" + i)));
    }
    return acls;
  }

  private static Acl acl(PatternType type, String name, Principal user) {
    return new Acl(
        new ResourcePattern(ResourceType.TOPIC, type, name),
        user,
        Acl.ANY_HOST,
        Operation.ALL,
        Permission.ALLOW);
  }

  @Setup
  public void connect() {
    access =
        new AccessControl(
                BrokerSettings.of(Map.of("security.mode", mode)),
                new Metadata(ClusterImage.empty().withAccess(acls)),
                new NodeQuotas(() -> QuotaImage.EMPTY, TimeSource.SYSTEM, Metrics.NONE),
                new AccessJournal(AuditTrail.NONE),
                TokenNames.NONE,
                TimeSource.SYSTEM)
            .of(Identity.of(USER), ADDRESS, Needs.to(Operation.WRITE, ResourceType.TOPIC));
  }

  /** What each request asks. */
  @Benchmark
  public boolean again() {
    return access.allows(Operation.WRITE, ResourceType.TOPIC, "flights.late");
  }

  /** What is asked once, until a user or an ACL changes. */
  @Benchmark
  public AccessDecision first() {
    return authorizer.decide(USER, ADDRESS, Operation.WRITE, ResourceType.TOPIC, "flights.late");
  }

  private record Metadata(ClusterImage image) implements MetadataClient {
    @Override
    public Subscription onImage(Consumer<ClusterImage> listener) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Future<Long> allocateProducerId() {
      throw new UnsupportedOperationException();
    }

    @Override
    public <R extends ControllerResult> Future<R> execute(ControllerCommand<R> command) {
      throw new UnsupportedOperationException();
    }
  }
}
