package io.millrace.server;

import io.millrace.testing.BrowserPage;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonArray;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The manual's search worker in a browser that shows the manual's index, and queries for it. */
record ManualSearch(BrowserPage page) {
  private static final int FIRST_RESULTS = 3;
  private static final List<String> FROM =
      List.of(
          "reference/commands.html#millrace-consume", "operate/splitting-topics.html#an-example");

  /** Queries with a stop word, which is a name in all but the last, with their sections. */
  static final Map<String, List<String>> STOP_WORDS =
      Map.of(
          "why", List.of("reference/commands.html#millrace-why"),
          "where", List.of("build/filters-and-tables.html#filtered-streams"),
          "where clause", List.of("reference/filters-and-tables.html#conditions"),
          "from", FROM,
          "--from", FROM,
          "all topics", List.of("operate/running-a-cluster.html#managing-topics"));

  /** The queries of users, each with the sections that answer it. */
  static Map<String, List<String>> queries() throws IOException {
    Map<String, List<String>> queries = new LinkedHashMap<>();
    for (String line : Files.readAllLines(Path.of("src/test/resources/manual/queries.txt"))) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        String[] parts = line.split(" -> ");
        queries.put(parts[0], List.of(parts[1].split(" ")));
      }
    }
    return queries;
  }

  /** The name of each broker setting, with its section. */
  static Map<String, List<String>> settings() throws IOException {
    Map<String, List<String>> settings = new LinkedHashMap<>();
    Pattern.compile("(?m)^#([\\w.-]+):")
        .matcher(Files.readString(Path.of("conf/server.yaml")))
        .results()
        .map(found -> found.group(1))
        .forEach(name -> settings.put(name, List.of("conf/server.yaml.html#" + name)));
    return settings;
  }

  /** The queries that have none of their sections among the first results, with those results. */
  List<String> misses(Map<String, List<String>> queries) {
    List<String> misses = new ArrayList<>();
    queries.forEach(
        (query, sections) -> {
          List<?> found = firstResults(query);
          if (Collections.disjoint(found, sections)) {
            misses.add(query + " finds " + found);
          }
        });
    return misses;
  }

  private List<?> firstResults(String query) {
    String script =
        """
        new Promise((done, fail) => {
          window.searching ??= new Worker('assets/search.js');
          searching.onmessage = ({data}) => done(JSON.stringify(data.results.slice(0, %s).map((each) => each.address)));
          searching.onerror = fail;
          searching.postMessage(%s);
        })\
        """;
    return new JsonArray((String) page.eval(script.formatted(FIRST_RESULTS, Json.encode(query))))
        .getList();
  }
}
