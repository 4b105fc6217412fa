package io.millrace.model.access;

import io.millrace.model.quota.Quota;
import java.util.List;

/** A change of the cluster's users, ACLs and quotas. What is as wanted already stays as it is. */
public sealed interface AccessChange {
  /**
   * Adds a user. An existing one stays an admin, and keeps its other verifiers unless one is
   * replaced.
   *
   * @param onlyNew whether to refuse the change if there is another user of the name
   */
  record StoreUser(User user, boolean onlyNew) implements AccessChange {}

  /** Deletes verifiers of a user, and the user with the last one. */
  record DeleteVerifiers(String name, List<ScramMechanism> mechanisms) implements AccessChange {
    public DeleteVerifiers {
      mechanisms = List.copyOf(mechanisms);
    }
  }

  /** Adds ACLs. */
  record AddAcls(List<Acl> acls) implements AccessChange {
    public AddAcls {
      acls = List.copyOf(acls);
    }
  }

  /** Deletes ACLs. */
  record DeleteAcls(List<Acl> acls) implements AccessChange {
    public DeleteAcls {
      acls = List.copyOf(acls);
    }
  }

  /**
   * Makes a new key for tickets.
   *
   * @param previousUntilMs until when tickets of the last one are accepted, in wall-clock time; 0
   *     to end them now
   */
  record RenewTicketKey(long previousUntilMs) implements AccessChange {}

  /** Sets and removes quotas of clients. */
  record ChangeQuotas(List<Quota> quotas) implements AccessChange {
    public ChangeQuotas {
      quotas = List.copyOf(quotas);
    }
  }
}
