package io.millrace.cli.access;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandGroup;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Table;
import io.millrace.client.Admin;
import io.millrace.model.config.Units;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.model.quota.QuotaKey;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code quota} command, with a method for each of its subcommands. */
@Command(
    name = "quota",
    description = "List, set and delete client quotas, which apply per broker.",
    synopsisSubcommandLabel = "COMMAND",
    sortOptions = false)
public final class QuotaCommand extends CommandGroup {
  private static final String KEYS =
      "producer_byte_rate, consumer_byte_rate, request_percentage, controller_mutation_rate;"
          + " connection_creation_rate for addresses.";

  /** Stands for all clients without a quota of their own. */
  private static final String EACH = "*";

  /** The clients that a quota is for. */
  static final class EntityOptions {
    @Option(
        names = "--user",
        paramLabel = "USER",
        description = "A user, or '*' for the default user quota.")
    private @Nullable String user;

    @Option(
        names = "--client-id",
        paramLabel = "ID",
        description = "A client id, or '*' for the default. Can be combined with a user.")
    private @Nullable String clientId;

    @Option(
        names = "--address",
        paramLabel = "ADDRESS",
        description = "An IP address, or '*' for the default.")
    private @Nullable String address;

    QuotaEntity entity() {
      return new QuotaEntity(name(user), name(clientId), name(address));
    }

    private static Optional<String> name(@Nullable String given) {
      return Optional.ofNullable(given).map(name -> name.equals(EACH) ? QuotaEntity.DEFAULT : name);
    }
  }

  public QuotaCommand() {
    super("list, set or delete");
  }

  @Command(name = "list", aliases = "ls", description = "List all quotas.", sortOptions = false)
  void list(@Mixin ClientOptions client, @Mixin OutputOption output) throws InterruptedException {
    List<Quota> quotas = AdminSession.ask(client, Admin::listQuotas);
    if (output.isJson()) {
      print(new JsonArray(quotas.stream().map(QuotaCommand::json).toList()).encode());
      return;
    }
    Table table = new Table("USER", "CLIENT-ID", "ADDRESS", "QUOTA", "VALUE");
    quotas.forEach(
        quota ->
            table.row(
                shown(quota.entity().user()).orElse(""),
                shown(quota.entity().clientId()).orElse(""),
                shown(quota.entity().address()).orElse(""),
                quota.key().toString(),
                plain(quota.value())));
    table.lines().forEach(this::print);
  }

  private static Optional<String> shown(Optional<String> name) {
    return name.map(text -> text.equals(QuotaEntity.DEFAULT) ? EACH : text);
  }

  private static String plain(double value) {
    return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
  }

  private static JsonObject json(Quota quota) {
    JsonObject json = new JsonObject();
    shown(quota.entity().user()).ifPresent(name -> json.put("user", name));
    shown(quota.entity().clientId()).ifPresent(name -> json.put("clientId", name));
    shown(quota.entity().address()).ifPresent(name -> json.put("address", name));
    return json.put("quota", quota.key().toString()).put("value", quota.value());
  }

  @Command(
      name = "set",
      description = "Set quotas. The clients' other quotas are unchanged.",
      sortOptions = false)
  void set(
      @Mixin ClientOptions client,
      @Mixin EntityOptions clients,
      @Parameters(arity = "1..*", paramLabel = "QUOTA=VALUE", description = KEYS)
          Map<String, String> typed)
      throws InterruptedException {
    QuotaEntity entity = clients.entity();
    Map<String, Double> values = new LinkedHashMap<>();
    typed.forEach((key, text) -> values.put(key, number(key, text)));
    values.forEach(
        (key, value) -> {
          if (value <= 0) {
            throw usageError(key + " is " + plain(value) + ", expected more than 0");
          }
        });
    List<Quota> quotas =
        values.entrySet().stream()
            .map(value -> new Quota(entity, QuotaKey.of(value.getKey()), value.getValue()))
            .toList();
    int changed = AdminSession.ask(client, admin -> admin.changeQuotas(quotas));
    print(changed == 0 ? "it is so already" : "set");
  }

  private double number(String key, String text) {
    try {
      return Double.parseDouble(Units.toNumber(key, text));
    } catch (NumberFormatException e) {
      throw usageError(
          "%s is '%s', expected a number, or for bytes a size such as 10MiB".formatted(key, text));
    }
  }

  @Command(name = "delete", description = "Delete quotas.", sortOptions = false)
  int delete(
      @Mixin ClientOptions client,
      @Mixin EntityOptions clients,
      @Parameters(
              arity = "0..*",
              paramLabel = "QUOTA",
              description = "The quotas to delete (default: all quotas of these clients).")
          @Nullable List<String> keys)
      throws InterruptedException {
    QuotaEntity entity = clients.entity();
    Stream<QuotaKey> deleted =
        keys == null
            ? Stream.of(QuotaKey.values()).filter(key -> key.isOf(entity))
            : keys.stream().map(QuotaKey::of);
    int changed =
        AdminSession.ask(
            client,
            admin -> admin.changeQuotas(deleted.map(key -> new Quota(entity, key, 0)).toList()));
    print(changed == 0 ? "there is no such quota; 'quota list' shows all" : "deleted");
    return changed == 0 ? ExitCode.FAILED : ExitCode.OK;
  }
}
