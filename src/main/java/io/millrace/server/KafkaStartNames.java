package io.millrace.server;

import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.KafkaNames;
import io.millrace.model.config.Setting;
import io.millrace.model.config.Units;
import io.millrace.server.GivenSettings.Given;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Kafka's names of broker settings at a start. A name is translated if it has a counterpart,
 * ignored if it concerns only Kafka's inside, and refused if it asks for a protection that is not
 * given.
 */
final class KafkaStartNames {
  static final String AUTHORIZER = "authorizer.class.name";

  private static final Map<String, String> RENAMED =
      Map.of(
          "broker.id", "node.id",
          "log.dir", "data.dir",
          "log.dirs", "data.dir",
          "ssl.client.auth", "tls.client.auth",
          "ssl.enabled.protocols", "tls.protocols");

  private static final Pattern ACL_AUTHORIZER =
      Pattern.compile(
          "org.apache.kafka.metadata.authorizer.StandardAuthorizer"
              + "|kafka.security.(authorizer.|auth.Simple)AclAuthorizer");

  private static final Pattern INSIDE =
      Pattern.compile(
          "num\\.(network|io|replica.alter.log.dirs)\\.threads|queued\\.max\\..*"
              + "|controller\\.listener\\.names|inter\\.broker\\..*|replica\\.fetch\\.max\\.bytes"
              + "|metadata\\.(log|max)\\..*|metric\\.reporters|log\\.message\\.format\\.version"
              + "|log\\.flush\\..*(scheduler|checkpoint).*|log\\.preallocate"
              + "|log\\.segment\\.delete\\.delay\\.ms|log\\.remote\\.copy\\.lag\\.(ms|bytes)"
              + "|compression\\.(gzip|lz4|zstd)\\.level|group\\.coordinator\\.rebalance\\.protocols");

  /** Settings with the only values that describe this server. */
  private static final Map<String, String> FIXED =
      Map.of(
          "process.roles",
          "broker, *controller|controller, *broker",
          "log.cleaner.enable",
          "true",
          "remote.log.storage.system.enable",
          "false",
          "max.decompressed.message.bytes",
          "2147483639",
          AUTHORIZER,
          "");

  /** The advice for names that match a pattern; the first that matches counts. */
  private static final List<Map.Entry<String, String>> INSTEAD =
      List.of(
          Map.entry(
              "process\\.roles|controller\\.quorum\\..*|zookeeper\\.connect",
              "every node is a broker and may be the controller; for several nodes set"
                  + " cluster.seeds and cluster.host"),
          Map.entry("log\\.cleaner\\.enable", "set cleanup.policy=none to keep a topic's records"),
          Map.entry("max\\.decompressed\\.message\\.bytes", "set decompression.max.bytes"),
          Map.entry("remote\\.log\\.storage\\..*|rsm\\..*", "set remote.storage.url"),
          Map.entry("create\\.topics", "list the topics in a file, and start with --apply FILE"),
          Map.entry(
              ".*\\b(ssl|tls|certificate)\\b.*",
              "name PEM files in tls.certificate.file, tls.key.file and tls.client.ca.file, and"
                  + " set tls.client.auth and tls.protocols"),
          Map.entry(
              ".*\\b(sasl|jaas|security|auth\\w*|acls?|principal|kerberos|users|passwords)\\b.*",
              "set security.mode=enforce, and use 'millrace user', 'millrace acl' or"
                  + " sasl.oauthbearer.*"),
          Map.entry(".*\\.policy\\.class\\.name", "plug-ins do not run; use 'millrace acl'"),
          Map.entry(".*\\b(quota|connection\\.creation)\\b.*", "use 'millrace quota set'"),
          Map.entry(".*\\.max\\.connections", "set max.connections"),
          Map.entry(".*\\bretention\\b.*", "set log.retention.ms or log.retention.bytes"),
          Map.entry(".*\\bcleanup\\.policy", "set log.cleanup.policy"),
          Map.entry(".*\\bflush\\b.*", "set log.flush.interval.ms or topic.defaults.flush.mode"),
          Map.entry(
              ".*\\b(insync|min\\.isr|replication\\.factor)\\b.*",
              "set default.replication.factor and min.insync.replicas"));

  private KafkaStartNames() {}

  /** The setting that a variable names after its prefix, where '__' is '_' and '___' is '-'. */
  static String ofVariable(String rest) {
    return rest.toLowerCase(Locale.ROOT).replace('_', '.').replace("...", "-").replace("..", "_");
  }

  /** Whether {@link #translate} takes the name, at least with some values. */
  static boolean isKnown(String name) {
    return BrokerSettings.named(here(name)).isPresent()
        || FIXED.containsKey(name)
        || INSIDE.matcher(name).matches();
  }

  /** The advice for a name without a counterpart, if to ignore it could lose or expose records. */
  static Optional<String> instead(String name) {
    return INSTEAD.stream()
        .filter(advice -> name.matches(advice.getKey()))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  /**
   * The values of one source under their names here. Unknown names stay as they are.
   *
   * @param notes is told what is ignored or refused
   */
  static Map<String, Given> translate(Map<String, Given> source, GivenSettings notes) {
    Map<String, Given> translated = new LinkedHashMap<>();
    List<Map.Entry<String, Given>> entries = new ArrayList<>(source.entrySet());
    entries.sort(Comparator.comparingInt(entry -> strength(entry.getKey())));
    for (Map.Entry<String, Given> entry : entries) {
      String name = entry.getKey();
      Given given = entry.getValue();
      String text = given.text().strip();
      String fixed = FIXED.get(name);
      if (BrokerSettings.named(here(name)).isPresent()) {
        converted(name, given, notes).ifPresent(value -> put(translated, here(name), value, notes));
      } else if (name.equals(AUTHORIZER) && ACL_AUTHORIZER.matcher(text).matches()) {
        put(translated, "security.mode", new Given("enforce", given.origin()), notes);
      } else if (fixed == null ? INSIDE.matcher(name).matches() : text.matches("(?i)" + fixed)) {
        notes.ignore(given);
      } else if (fixed != null) {
        notes.refuse(
            given, "%s cannot be '%s' here; %s".formatted(name, text, instead(name).orElseThrow()));
      } else {
        translated.put(name, given);
      }
    }
    return translated;
  }

  private static void put(Map<String, Given> all, String name, Given value, GivenSettings notes) {
    Given weaker = all.put(name, value);
    if (weaker != null && !weaker.text().equals(value.text())) {
      notes.warn("%s is ignored: %s sets %s too".formatted(weaker.origin(), value.origin(), name));
    }
  }

  private static String here(String name) {
    return RENAMED.getOrDefault(name, KafkaNames.here(KafkaNames.inOtherUnit(name).orElse(name)));
  }

  /**
   * The rank among the names of one setting: the name here wins, then the finer unit, as in Kafka.
   */
  private static int strength(String name) {
    if (here(name).equals(name) && !name.equals(AUTHORIZER)) {
      return 3;
    }
    return name.endsWith(".hours") || name.equals("log.dir")
        ? 0
        : name.endsWith(".minutes") ? 1 : 2;
  }

  private static Optional<Given> converted(String name, Given given, GivenSettings notes) {
    String text = given.text().strip();
    if (name.equals("log.dirs") && text.contains(",")) {
      notes.refuse(given, "a node has one data directory; name one, and join the disks below it");
      return Optional.empty();
    }
    if (name.equals("log.cleanup.policy") && text.isEmpty()) {
      return Optional.of(new Given(Setting.NONE, given.origin()));
    }
    if (KafkaNames.inOtherUnit(name).isEmpty()) {
      return Optional.of(given);
    }
    String number = Units.toNumber(name, text);
    if (!number.matches("-?\\d{1,18}")) {
      notes.refuse(given, "%s is '%s', expected a whole number".formatted(name, text));
      return Optional.empty();
    }
    TimeUnit unit = name.endsWith(".hours") ? TimeUnit.HOURS : TimeUnit.MINUTES;
    long ms = Math.max(-1, unit.toMillis(Long.parseLong(number)));
    return Optional.of(new Given(Long.toString(ms), given.origin()));
  }
}
