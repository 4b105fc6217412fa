package io.millrace.metadata;

import io.millrace.metadata.MetadataRecord.AclsAdded;
import io.millrace.metadata.MetadataRecord.AclsDeleted;
import io.millrace.metadata.MetadataRecord.KeyStored;
import io.millrace.metadata.MetadataRecord.QuotasChanged;
import io.millrace.metadata.MetadataRecord.UserDeleted;
import io.millrace.metadata.MetadataRecord.UserStored;
import io.millrace.metadata.RuleResult.Deny;
import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.ErrorCode;
import io.millrace.model.access.AccessChange;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.ClusterKey;
import io.millrace.model.access.KeyPurpose;
import io.millrace.model.access.ScramVerifier;
import io.millrace.model.access.User;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.Disconnects.Disconnect;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * The rules for changes of users, ACLs, quotas and keys, and the records that they write. The
 * result is the number of those that change.
 */
final class AccessRules {
  private static final int KEY_BYTES = 32;

  private final NodeSettings settings;
  private final RandomGenerator random;

  AccessRules(NodeSettings settings, RandomGenerator random) {
    this.settings = settings;
    this.random = random;
  }

  /** Makes the keys that the cluster does not have yet. */
  Grant<Integer> makeKeys(ClusterImage cluster) {
    List<MetadataRecord> missing = new ArrayList<>();

    for (KeyPurpose purpose : KeyPurpose.values()) {
      if (cluster.access().keys(purpose).isEmpty()) {
        missing.add(newKey(purpose, 0));
      }
    }
    return new Grant<>(missing, next -> missing.size());
  }

  private KeyStored newKey(KeyPurpose purpose, long previousUntilMs) {
    byte[] key = new byte[KEY_BYTES];
    random.nextBytes(key);
    return new KeyStored(purpose, new ClusterKey(OpaqueBytes.of(key), previousUntilMs));
  }

  private RuleResult<Integer> renewTicketKey(AccessImage now, long previousUntilMs) {
    // The same command, sent again after a lost reply, would end the key before it too early.
    boolean isDone =
        previousUntilMs > 0
            && now.keys(KeyPurpose.TICKETS).stream()
                .anyMatch(key -> key.previousUntilMs() == previousUntilMs);
    return granted(isDone ? 0 : 1, newKey(KeyPurpose.TICKETS, previousUntilMs));
  }

  RuleResult<Integer> storeDisconnects(List<Disconnect> disconnects) {
    return granted(disconnects.size(), new MetadataRecord.SubjectsDisconnected(disconnects));
  }

  RuleResult<Integer> change(ClusterImage cluster, AccessChange change) {
    AccessImage now = cluster.access();
    return switch (change) {
      case AccessChange.StoreUser store -> storeUser(now, store);
      case AccessChange.DeleteVerifiers delete -> deleteVerifiers(now, delete);
      case AccessChange.AddAcls add -> addAcls(now, add.acls());
      case AccessChange.ChangeQuotas quotas -> changeQuotas(cluster.quotas(), quotas.quotas());
      case AccessChange.RenewTicketKey renew -> renewTicketKey(now, renew.previousUntilMs());
      case AccessChange.DeleteAcls delete -> {
        List<Acl> deleted = delete.acls().stream().distinct().filter(now.acls()::contains).toList();
        yield granted(deleted.size(), new AclsDeleted(deleted));
      }
    };
  }

  private RuleResult<Integer> storeUser(AccessImage now, AccessChange.StoreUser store) {
    User wanted = store.user();
    Optional<User> before = now.user(wanted.name());
    if (before.isEmpty()) {
      return isFull(now.users().size() + 1, ControllerSettings.USERS_MAX)
          ? full(ControllerSettings.USERS_MAX)
          : granted(1, new UserStored(wanted));
    }
    if (store.onlyNew() && !before.get().equals(wanted)) {
      return new Deny<>(ErrorCode.POLICY_VIOLATION, "user '" + wanted.name() + "' exists already");
    }
    List<ScramVerifier> verifiers = new ArrayList<>(wanted.verifiers());
    if (!replacesPassword(before.get(), wanted)) {
      verifiers.addAll(
          kept(before.get(), verifier -> wanted.verifier(verifier.mechanism()).isEmpty()));
    }
    User next = new User(wanted.name(), wanted.admin() || before.get().admin(), verifiers);
    return granted(next.equals(before.get()) ? 0 : 1, new UserStored(next));
  }

  /**
   * Whether a verifier is replaced, and not only added. Those of other mechanisms then go, or the
   * old password would still log in.
   */
  private static boolean replacesPassword(User before, User wanted) {
    return wanted.verifiers().stream()
        .anyMatch(
            next -> before.verifier(next.mechanism()).filter(old -> !old.equals(next)).isPresent());
  }

  private static RuleResult<Integer> deleteVerifiers(
      AccessImage now, AccessChange.DeleteVerifiers delete) {
    Optional<User> before = now.user(delete.name());
    if (before.isEmpty()) {
      return granted(0, new UserDeleted(delete.name()));
    }
    List<ScramVerifier> left =
        kept(before.get(), verifier -> !delete.mechanisms().contains(verifier.mechanism()));
    return left.isEmpty()
        ? granted(1, new UserDeleted(delete.name()))
        : granted(
            left.size() == before.get().verifiers().size() ? 0 : 1,
            new UserStored(new User(delete.name(), before.get().admin(), left)));
  }

  private static List<ScramVerifier> kept(User user, Predicate<ScramVerifier> condition) {
    return user.verifiers().stream().filter(condition).toList();
  }

  private RuleResult<Integer> addAcls(AccessImage now, List<Acl> wanted) {
    List<Acl> added = wanted.stream().distinct().filter(acl -> !now.acls().contains(acl)).toList();
    return isFull(now.acls().size() + added.size(), ControllerSettings.ACLS_MAX)
        ? full(ControllerSettings.ACLS_MAX)
        : granted(added.size(), new AclsAdded(added));
  }

  private RuleResult<Integer> changeQuotas(QuotaImage now, List<Quota> wanted) {
    List<Quota> changed =
        wanted.stream()
            .filter(
                quota ->
                    now.values()
                            .getOrDefault(quota.entity(), Map.of())
                            .getOrDefault(quota.key(), 0.0)
                        != quota.value())
            .toList();
    int entities = now.with(changed).values().size();
    return entities > now.values().size() && isFull(entities, ControllerSettings.QUOTAS_MAX)
        ? full(ControllerSettings.QUOTAS_MAX)
        : granted(changed.size(), new QuotasChanged(changed));
  }

  private boolean isFull(int wanted, Setting<Integer> most) {
    return wanted > settings.get(most);
  }

  private RuleResult<Integer> full(Setting<Integer> most) {
    return new Deny<>(
        ErrorCode.POLICY_VIOLATION,
        "there would be more than " + settings.get(most) + " (" + most + ")");
  }

  private static RuleResult<Integer> granted(int changes, MetadataRecord record) {
    return new Grant<>(changes == 0 ? List.of() : List.of(record), next -> changes);
  }
}
