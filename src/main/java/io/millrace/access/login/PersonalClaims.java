package io.millrace.access.login;

import io.millrace.model.access.Operation;
import io.millrace.model.access.Scope;
import io.millrace.model.access.TicketHolder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.MalformedClaimException;

/**
 * The claims of tickets from metadata version 9 on. Each list of key prefixes is written once and
 * referred to by its index, since a person reads and writes the same rooms in several topics. Equal
 * scopes have equal claims, which the JavaScript client relies on.
 */
final class PersonalClaims {
  /** Older releases refuse a ticket with this audience. */
  static final String AUDIENCE = "v9";

  private PersonalClaims() {}

  static void write(JwtClaims claims, Scope scope, TicketHolder holder) {
    List<List<String>> prefixes = new ArrayList<>();
    claims.setAudience(AUDIENCE);
    claims.setClaim("subject", holder.subject());
    claims.setClaim("producerByteRate", holder.producerByteRate());
    claims.setClaim("consumerByteRate", holder.consumerByteRate());
    claims.setClaim("scope", toJson(scope, prefixes));
    claims.setClaim("prefixes", prefixes);
  }

  private static Map<String, Object> toJson(Scope scope, List<List<String>> prefixes) {
    Map<String, Object> permissions = new TreeMap<>();
    new TreeMap<>(scope.permissions())
        .forEach((topic, own) -> permissions.put(topic, toJson(own, prefixes)));
    Map<String, Object> json = new TreeMap<>();
    json.put("topics", scope.topics().stream().sorted().toList());
    json.put("operations", scope.operations().stream().map(Enum::name).sorted().toList());
    json.put("keys", indexOf(scope.keyPrefixes(), prefixes));
    json.put("where", scope.where());
    json.put("select", scope.select());
    json.put("writeKeys", indexOf(scope.writeKeyPrefixes(), prefixes));
    json.put("permissions", permissions);
    return json;
  }

  private static int indexOf(Set<String> own, List<List<String>> prefixes) {
    List<String> sorted = own.stream().sorted().toList();
    if (!prefixes.contains(sorted)) {
      prefixes.add(sorted);
    }
    return prefixes.indexOf(sorted);
  }

  /** The holder in claims whose signature was checked. */
  static TicketHolder holder(JwtClaims claims) throws MalformedClaimException {
    return new TicketHolder(
        claims.getStringClaimValue("subject"),
        number(claims.getClaimValue("producerByteRate")),
        number(claims.getClaimValue("consumerByteRate")));
  }

  /** The scope in claims whose signature was checked. */
  static Scope scope(JwtClaims claims) {
    List<?> prefixes = (List<?>) claims.getClaimValue("prefixes");
    return scope(
        (Map<?, ?>) claims.getClaimValue("scope"),
        prefixes.stream().map(PersonalClaims::texts).toList());
  }

  private static Scope scope(Map<?, ?> json, List<Set<String>> prefixes) {
    Map<String, Scope> permissions = new HashMap<>();
    ((Map<?, ?>) member(json, "permissions"))
        .forEach((topic, own) -> permissions.put((String) topic, scope((Map<?, ?>) own, prefixes)));
    return new Scope(
        texts(member(json, "topics")),
        texts(member(json, "operations")).stream()
            .map(Operation::valueOf)
            .collect(Collectors.toSet()),
        prefixes.get(number(member(json, "keys"))),
        (String) member(json, "where"),
        (String) member(json, "select"),
        prefixes.get(number(member(json, "writeKeys"))),
        permissions);
  }

  private static Object member(Map<?, ?> json, String name) {
    return Objects.requireNonNull(json.get(name), name);
  }

  private static Set<String> texts(Object list) {
    return ((List<?>) list)
        .stream().map(String.class::cast).collect(Collectors.toUnmodifiableSet());
  }

  private static int number(Object value) {
    return ((Number) value).intValue();
  }
}
