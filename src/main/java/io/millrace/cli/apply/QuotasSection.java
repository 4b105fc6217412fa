package io.millrace.cli.apply;

import io.millrace.client.Admin;
import io.millrace.model.config.Units;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaKey;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The quotas of a file. */
final class QuotasSection implements Section {
  private static final List<String> CLIENTS = List.of("user", "client-id", "address");
  private static final List<String> KEYS =
      Stream.concat(CLIENTS.stream(), Stream.of(QuotaKey.values()).map(QuotaKey::toString))
          .toList();

  /** The name for each client without a quota of its own; a backslash before it makes it a name. */
  private static final String EACH = "*";

  private final YamlValue source;
  private final Map<QuotaEntity, Map<String, String>> wanted = new LinkedHashMap<>();

  QuotasSection(YamlValue source) {
    this.source = source;
    for (YamlValue entry : source.elements()) {
      entry.allow(KEYS);
      QuotaEntity entity =
          entry.check(
              () ->
                  new QuotaEntity(
                      name(entry, "user"), name(entry, "client-id"), name(entry, "address")));
      Map<String, String> values = wanted.computeIfAbsent(entity, first -> new TreeMap<>());
      for (YamlValue value : entry.entries()) {
        if (!CLIENTS.contains(value.name())
            && values.put(value.name(), read(entity, value)) != null) {
          throw value.invalid(value.name() + " is given twice for these clients");
        }
      }
    }
  }

  private static Optional<String> name(YamlValue entry, String key) {
    return entry
        .find(key)
        .map(YamlValue::text)
        .map(
            name ->
                name.equals(EACH)
                    ? QuotaEntity.DEFAULT
                    : name.replaceFirst("^\\\\(\\\\*\\*)$", "$1"));
  }

  private static String read(QuotaEntity entity, YamlValue value) {
    String number = value.as(text -> Units.toNumber(value.name(), text));
    if (!number.matches("[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]+)?")
        || Double.parseDouble(number) == 0) {
      throw value.invalid(
          "%s is '%s', expected a number above 0".formatted(value.name(), value.text()));
    }
    return text(value.check(() -> quota(entity, value.name(), number)));
  }

  private static Quota quota(QuotaEntity entity, String key, String value) {
    return new Quota(entity, QuotaKey.of(key), value.isEmpty() ? 0 : Double.parseDouble(value));
  }

  private static String text(Quota quota) {
    return BigDecimal.valueOf(quota.value()).stripTrailingZeros().toPlainString();
  }

  private static Map<QuotaEntity, Map<String, String>> stored(Admin admin) {
    Map<QuotaEntity, Map<String, String>> all = new LinkedHashMap<>();
    admin.listQuotas().await().stream()
        .sorted(Comparator.comparing(quota -> title(quota.entity())))
        .forEach(
            quota ->
                all.computeIfAbsent(quota.entity(), first -> new TreeMap<>())
                    .put(quota.key().toString(), text(quota)));
    return all;
  }

  private static Map<String, Object> fields(QuotaEntity entity) {
    Map<String, Object> fields = new LinkedHashMap<>();
    entity.user().ifPresent(name -> fields.put("user", name));
    entity.clientId().ifPresent(name -> fields.put("client-id", name));
    entity.address().ifPresent(name -> fields.put("address", name));
    fields.replaceAll(
        (key, name) ->
            name.equals(QuotaEntity.DEFAULT)
                ? EACH
                : name.toString().replaceFirst("^\\\\*\\*$", "\\\\$0"));
    return fields;
  }

  private static String title(QuotaEntity entity) {
    return fields(entity).entrySet().stream()
        .map(each -> each.getKey() + " " + each.getValue())
        .collect(Collectors.joining(", "));
  }

  static List<Map<String, Object>> export(Admin admin) {
    List<Map<String, Object>> all = new ArrayList<>();
    stored(admin)
        .forEach(
            (entity, values) -> {
              Map<String, Object> entry = fields(entity);
              entry.putAll(SettingChanges.exported(values));
              all.add(entry);
            });
    return all;
  }

  @Override
  public void plan(Cluster cluster, Plan plan) {
    Map<QuotaEntity, Map<String, String>> present = stored(cluster.admin());
    wanted.keySet().forEach(entity -> present.putIfAbsent(entity, Map.of()));
    present.forEach(
        (entity, before) -> {
          SettingChanges values =
              plan.settings(
                  "the quotas of " + title(entity), before, wanted.getOrDefault(entity, Map.of()));
          List<Quota> changes =
              values.changes().entrySet().stream()
                  .map(each -> quota(entity, each.getKey(), each.getValue()))
                  .toList();
          if (!changes.isEmpty()) {
            plan.add(
                Plan.Stage.QUOTAS,
                source,
                "~ quotas of " + title(entity),
                values.lines(),
                () -> cluster.admin().changeQuotas(changes).await());
          }
        });
  }
}
