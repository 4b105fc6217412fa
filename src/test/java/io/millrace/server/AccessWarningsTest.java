package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.login.TokenNames;
import io.millrace.model.access.AccessImage;
import io.millrace.model.access.Acl;
import io.millrace.model.access.Permission;
import io.millrace.model.access.User;
import io.millrace.testing.TestAccess;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class AccessWarningsTest {
  private static final TokenNames NAMES = new TokenNames(Set.of("sso:"), Set.of(""));

  private static Acl denying(String principal, String host) {
    Acl read = TestAccess.mayRead(principal, "t");
    return new Acl(read.pattern(), read.principal(), host, read.operation(), Permission.DENY);
  }

  @Test
  void shouldWarnOfAclsThatDenyOnlyAtSomeNodes() {
    // given
    AccessImage access =
        AccessImage.EMPTY.withAcls(
            List.of(
                denying("Group:ops", "*"),
                denying("ann", "10.0.0.0/8"),
                denying("bob", "10.0.0.1"),
                TestAccess.mayRead("Group:dev", "t")));

    // when // then
    assertThat(new AccessWarnings(NAMES).warnings(access)).isEmpty();
    assertThat(new AccessWarnings(TokenNames.NONE).warnings(access))
        .singleElement()
        .asString()
        .contains("groups.claim.names", "acls=1");
  }

  @Test
  void shouldWarnOfUsersWithTheNamesOfGroupsOrTokens() {
    // given
    AccessImage access = AccessImage.EMPTY;
    for (String name : List.of("ann", "sso:ann", "Group:ops")) {
      access = access.withUser(new User(name, false, List.of()));
    }

    // when // then
    assertThat(new AccessWarnings(NAMES).warnings(access))
        .singleElement()
        .asString()
        .contains("users=2");
  }
}
