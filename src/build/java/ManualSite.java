import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/**
 * The Ant task that renders the manual as a static site, whose links are all relative. It writes
 * each file twice: as it is, for any web server, and compressed, for the jar. A node then sends a
 * file without work.
 */
public final class ManualSite {
  private static final String OWN_FILES = "src/main/manual";
  private static final String ICON = "src/main/resources/io/millrace/console/icon.svg";
  private static final List<String> ASSETS =
      List.of("manual.css", "manual.js", "search.js", "highlight.js.LICENSE", "lunr.LICENSE");

  /** The languages of the pages that highlight.js does not bundle. */
  private static final List<String> LANGUAGES = List.of("dockerfile", "dos", "nginx", "properties");

  private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{(\\w+)}}");

  private Path project;
  private Path site;
  private Path resources;
  private String version;

  /** Sets the folder that has {@code docs}. */
  public void setProjectFolder(File folder) {
    project = folder.toPath().toAbsolutePath().normalize();
  }

  /** Sets the folder of the site. */
  public void setSite(File folder) {
    site = folder.toPath();
  }

  /** Sets the folder of the compressed files. */
  public void setResources(File folder) {
    resources = folder.toPath();
  }

  /** Sets the version that the pages name. */
  public void setVersion(String version) {
    this.version = version;
  }

  /** Writes the new and changed files, and deletes those that are gone. */
  public void execute() throws IOException {
    ManualSources sources = new ManualSources(project);
    ManualNavigation navigation = new ManualNavigation(sources.pages());
    String template = ManualSources.text(project.resolve(OWN_FILES).resolve("page.html"));
    Map<String, byte[]> files = new TreeMap<>(sources.images());
    for (ManualPage page : sources.pages()) {
      files.put(page.address(), bytes(fill(template, page, navigation)));
    }
    files.put("assets/sections.json", ManualSections.json(sources.pages()));
    addAssets(files);
    Map<String, byte[]> compressed = new TreeMap<>();
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      compressed.put(file.getKey() + ".gz", compress(file.getValue()));
    }
    write(site, files);
    write(resources, compressed);
  }

  private String fill(String template, ManualPage page, ManualNavigation navigation) {
    Map<String, String> values =
        Map.of(
            "root", page.root(),
            "version", ManualPage.escape(version),
            "title", ManualPage.escape(page.title()),
            "navigation", navigation.sidebar(page),
            "content", page.html(),
            "neighbours", navigation.neighbours(page),
            "contents", navigation.contents(page));
    return PLACEHOLDER
        .matcher(template)
        .replaceAll(found -> Matcher.quoteReplacement(values.get(found.group(1))));
  }

  private void addAssets(Map<String, byte[]> files) throws IOException {
    for (String name : ASSETS) {
      files.put(
          "assets/" + name.replace(".LICENSE", ".LICENSE.txt"),
          bytes(ManualSources.text(project.resolve(OWN_FILES).resolve(name))));
    }
    files.put("assets/icon.svg", bytes(ManualSources.text(project.resolve(ICON))));
    files.put("assets/lunr.js", bytes(webJarFile("org.webjars.npm", "lunr", "lunr.min.js")));
    StringBuilder highlight =
        new StringBuilder(webJarFile("org.webjars", "highlightjs", "highlight.min.js"));
    for (String language : LANGUAGES) {
      highlight
          .append(";\n")
          .append(webJarFile("org.webjars", "highlightjs", "languages/" + language + ".min.js"));
    }
    files.put("assets/highlight.js", bytes(highlight.toString()));
  }

  private static String webJarFile(String group, String artifact, String name) throws IOException {
    Properties pom = new Properties();
    try (InputStream in = open("/META-INF/maven/" + group + "/" + artifact + "/pom.properties")) {
      pom.load(in);
    }
    String folder = "/META-INF/resources/webjars/" + artifact + "/" + pom.getProperty("version");
    try (InputStream in = open(folder + "/" + name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static InputStream open(String resource) throws IOException {
    InputStream in = ManualSite.class.getResourceAsStream(resource);
    if (in == null) {
      throw new IOException("the plug-in's dependencies have no " + resource);
    }
    return in;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] compress(byte[] content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(content);
    }
    return bytes.toByteArray();
  }

  private static void write(Path folder, Map<String, byte[]> files) throws IOException {
    Files.createDirectories(folder);
    try (Stream<Path> old = Files.walk(folder)) {
      for (Path file : old.filter(Files::isRegularFile).toList()) {
        if (!files.containsKey(ManualSources.relative(folder, file))) {
          Files.delete(file);
        }
      }
    }
    for (Map.Entry<String, byte[]> entry : files.entrySet()) {
      Path file = folder.resolve(entry.getKey());
      if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), entry.getValue())) {
        Files.createDirectories(file.getParent());
        Files.write(file, entry.getValue());
      }
    }
  }
}
