package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.duration;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The certificates that a node uses, and the problems of their dates.
 *
 * <p>Threading: thread-safe.
 */
public final class NodeCertificates {
  /** The longest warning. It is at most a tenth of a lifetime, since tools renew before that. */
  private static final long WARNING_MS = TimeUnit.DAYS.toMillis(30);

  private static final int LATE_PARTS = 10;
  private static final String OF_BUS = ClusterSettings.CLUSTER_TLS_CERTIFICATE.name();
  private static final Set<String> BUS_SETTINGS =
      Set.of(OF_BUS, ClusterSettings.CLUSTER_TLS_CA.name());

  /** The settings of files with trusted authorities, in which an old one does no harm. */
  private static final Set<String> TRUSTED =
      Set.of(ClusterSettings.CLUSTER_TLS_CA.name(), ListenerSettings.TLS_CLIENT_CA_FILE.name());

  private static final String RENEW = "millrace cluster setup --out DIR --renew";

  private final TimeSource time;
  private final Map<String, List<Certificate>> byListener = new ConcurrentHashMap<>();
  private final Map<String, String> unusable = new ConcurrentHashMap<>();

  /**
   * A certificate in use.
   *
   * @param setting the name of the setting with its file
   */
  public record Certificate(String setting, String subject, long fromMs, long untilMs) {
    private boolean isValid(long nowMs) {
      return fromMs <= nowMs && nowMs <= untilMs;
    }

    private boolean endsSoon(long nowMs) {
      return untilMs - nowMs < Math.min(WARNING_MS, (untilMs - fromMs) / LATE_PARTS);
    }

    private String state(long nowMs) {
      if (nowMs < fromMs) {
        return "is not valid before " + Instant.ofEpochMilli(fromMs);
      }
      return nowMs > untilMs
          ? "expired at " + Instant.ofEpochMilli(untilMs)
          : "expires in " + duration(untilMs - nowMs);
    }
  }

  public NodeCertificates(TimeSource time) {
    this.time = time;
  }

  /** Replaces the certificates of a listener, or of the bus. */
  public void onUse(String listener, Collection<Certificate> certificates) {
    byListener.put(listener, List.copyOf(certificates));
  }

  /** Sets the reason why a listener, or the bus, cannot use its files; empty if it can. */
  public void onUnusable(String listener, String reason) {
    if (reason.isEmpty()) {
      unusable.remove(listener);
    } else {
      unusable.put(listener, reason);
    }
  }

  /**
   * The problems of this node's certificates, and the nodes that certificates keep out.
   *
   * @param rejection the reason for which this node last rejected another one's certificate
   */
  public List<Problem> problems(
      NodeId self, ClusterImage image, Function<NodeId, Optional<CertificateException>> rejection) {
    long nowMs = time.wallClockMs();
    List<Certificate> needed = needed(nowMs);
    List<Certificate> invalid = needed.stream().filter(each -> !each.isValid(nowMs)).toList();
    List<Certificate> ending =
        needed.stream().filter(each -> each.isValid(nowMs) && each.endsSoon(nowMs)).toList();
    List<Problem> problems = new ArrayList<>();
    if (!invalid.isEmpty()) {
      problems.add(own(Kind.CERTIFICATE_INVALID, self, invalid, nowMs));
    }
    if (!ending.isEmpty()) {
      problems.add(own(Kind.CERTIFICATE_EXPIRING, self, ending, nowMs));
    }
    if (!unusable.isEmpty()) {
      problems.add(unusable(self));
    }
    boolean isBusClosed = invalid.stream().anyMatch(each -> each.setting().equals(OF_BUS));
    for (BrokerImage other : image.brokers()) {
      if (other.fenced() && !other.draining() && !other.id().equals(self)) {
        CertificateException verdict = rejection.apply(other.id()).orElse(null);
        if (verdict instanceof CertificateExpiredException
            || verdict instanceof CertificateNotYetValidException) {
          problems.add(keptOut(other.id(), other.id()));
        } else if (verdict != null) {
          problems.add(untrusted(other.id(), self, verdict));
        } else if (isBusClosed) {
          problems.add(keptOut(other.id(), self));
        }
      }
    }
    return problems;
  }

  /**
   * The problem of a group or queue without members, with other advice if a certificate keeps
   * clients from this node. Other problems stay as they are.
   */
  public Problem explain(Problem problem) {
    if (problem.kind() != Kind.NO_MEMBERS && problem.kind() != Kind.NO_WORKERS) {
      return problem;
    }
    long nowMs = time.wallClockMs();
    return needed(nowMs).stream()
        .filter(each -> !each.isValid(nowMs) && !BUS_SETTINGS.contains(each.setting()))
        .findFirst()
        .map(
            invalid ->
                problem.withTodo(
                    ("Its clients may be unable to connect: the coordinator's certificate in %s %s."
                            + " Replace it first. 'millrace why' has the steps.")
                        .formatted(invalid.setting(), invalid.state(nowMs))))
        .orElse(problem);
  }

  /** The certificates that nothing in their file replaces, those that end first at the front. */
  private List<Certificate> needed(long nowMs) {
    List<Certificate> all = byListener.values().stream().flatMap(List::stream).distinct().toList();
    Comparator<Certificate> use =
        Comparator.<Certificate, Boolean>comparing(each -> each.isValid(nowMs))
            .thenComparingLong(Certificate::untilMs);
    return all.stream()
        .filter(
            each ->
                all.stream()
                    .noneMatch(other -> canReplace(other, each) && use.compare(other, each) > 0))
        .sorted(Comparator.comparingLong(Certificate::untilMs).thenComparing(Certificate::setting))
        .toList();
  }

  private static boolean canReplace(Certificate one, Certificate other) {
    return one.setting().equals(other.setting())
        && (TRUSTED.contains(one.setting()) || one.subject().equals(other.subject()));
  }

  private static Problem own(Kind kind, NodeId self, List<Certificate> found, long nowMs) {
    Certificate first = found.get(0);
    boolean isEarly = nowMs < first.fromMs();
    boolean isAuthority = TRUSTED.contains(first.setting());
    String todo;
    if (isEarly) {
      todo =
          "This node's time is %s. Correct its clock, or replace the file."
              .formatted(Instant.ofEpochMilli(nowMs));
    } else if (isAuthority) {
      todo =
          "Add a new CA to the file, replace the certificates that the old one has signed, and"
              + " then remove the old one. No restart is needed.";
    } else {
      todo =
          "Replace the certificate and its key. No restart is needed. If they were generated,"
              + " run '%s', and copy each folder's .pem and .key files to its node."
                  .formatted(RENEW);
    }
    return new Problem(
        kind,
        List.of("node " + self),
        Problem.SINCE_SEEN,
        "The certificate in %s of node %s %s.".formatted(first.setting(), self, first.state(nowMs)),
        "Clients and other nodes reject a certificate outside its validity period. Open"
            + " connections continue, but new ones fail.",
        found.stream()
            .map(
                each ->
                    new Evidence(
                        each.setting(),
                        Refusals.printable(each.subject()) + " " + each.state(nowMs)))
            .toList(),
        todo,
        "",
        List.of(Resource.CLUSTER));
  }

  private Problem unusable(NodeId self) {
    return new Problem(
        Kind.CERTIFICATE_UNUSABLE,
        List.of("node " + self),
        Problem.SINCE_SEEN,
        "Node %s cannot use its changed TLS files.".formatted(self),
        "It keeps its former certificates, and its next start would fail.",
        unusable.values().stream()
            .distinct()
            .sorted()
            .map(reason -> new Evidence("error", Refusals.printable(reason)))
            .toList(),
        "Correct the file that the error names. Copy each certificate together with its key, and let"
            + " the node's user read both. No restart is needed.",
        "",
        List.of(Resource.CLUSTER));
  }

  private static Problem untrusted(NodeId node, NodeId self, CertificateException verdict) {
    String trusted = ClusterSettings.CLUSTER_TLS_CA.name();
    return new Problem(
        Kind.CANNOT_JOIN,
        List.of("node " + node),
        Problem.SINCE_SEEN,
        "Node %s cannot join the cluster.".formatted(node),
        "Node %s does not trust the certificate in %s of node %s, so TLS between the nodes fails."
            .formatted(self, OF_BUS, node),
        List.of(new Evidence("error", Refusals.printable(String.valueOf(verdict.getMessage())))),
        ("Give node %s a certificate from a CA in %s of the other nodes. Generated folders must all"
                + " come from one setup directory. While you rotate the CAs, that file needs both on"
                + " every node. A waiting node then joins without a restart.")
            .formatted(node, trusted),
        "",
        List.of(Resource.CLUSTER));
  }

  private static Problem keptOut(NodeId node, NodeId owner) {
    return new Problem(
        Kind.CANNOT_JOIN,
        List.of("node " + node),
        Problem.SINCE_SEEN,
        "Node %s cannot join the cluster.".formatted(node),
        "The certificate in %s of node %s has expired or is not valid yet, so TLS between the nodes fails."
            .formatted(OF_BUS, owner),
        List.of(),
        ("Check the clocks, and replace the certificate and key of node %s. If they were generated,"
                + " run '%s', and copy each folder's .pem and .key files to its node. A waiting"
                + " node then joins without a restart.")
            .formatted(owner, RENEW),
        "",
        List.of(Resource.CLUSTER));
  }
}
