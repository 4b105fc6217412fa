package io.millrace.model.config;

import java.util.List;

/** What {@code conf/server.yaml} must say: each setting with its line, its unit, its default. */
final class ServerYaml {
  private static final String HEAD =
      """
      # Settings of a Millrace broker. Every setting is listed with its default. To change one, uncomment
      # its line and edit the value. Keys may also be nested (http: {port: 8080}).
      #
      # Precedence, highest first: --set key=value, the environment (MILLRACE_HTTP_PORT for
      # http.port), this file (--config FILE), the default. A setting that is marked 'live' can also be
      # changed with 'millrace config set' while the broker runs; that value overrides all of these.
      #
      # A value that begins with ${config.dir} is a path in the directory of this file.
      """;

  private ServerYaml() {}

  static String text() {
    StringBuilder text = new StringBuilder(HEAD);
    BrokerSettings.areas().forEach((area, settings) -> append(text, area, settings));
    return text.toString();
  }

  private static void append(StringBuilder text, String area, List<Setting<?>> settings) {
    text.append("\n# ---- ").append(area).append(" ----\n");
    for (Setting<?> setting : settings) {
      text.append("\n# ").append(setting.documentation()).append(" [").append(setting.type());
      String unit = unit(setting.name());
      if (!unit.isEmpty()) {
        text.append(", ").append(unit);
      }
      text.append(", ")
          .append(setting.range())
          .append(setting.scope() == SettingScope.RESTART ? "]\n" : "; live]\n");
      text.append('#').append(setting.name()).append(": ").append(value(setting)).append('\n');
    }
  }

  /** Empty where the documentation gives the unit. */
  private static String unit(String name) {
    if (name.endsWith(".bytes.per.second")) {
      return "bytes/s";
    }
    return name.endsWith(".ms") ? "ms" : name.endsWith("bytes") ? "bytes" : "";
  }

  private static String value(Setting<?> setting) {
    boolean plain = List.of("int", "long", "double", "boolean", "choice").contains(setting.type());
    return plain ? setting.defaultText() : '"' + setting.defaultText() + '"';
  }
}
