import io.vertx.core.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** Prints each document of a YAML file as a line of JSON, for jq: YamlToJson FILE, with the jar as class path. */
final class YamlToJson {
  public static void main(String[] arguments) throws Exception {
    new Load(LoadSettings.builder().build())
        .loadAllFromString(Files.readString(Path.of(arguments[0])))
        .forEach(document -> System.out.println(Json.encode(document)));
  }
}
