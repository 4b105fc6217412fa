import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.SAXException;

/**
 * The Ant task that writes {@code THIRD-PARTY-NOTICES.txt}: the license that each library declares,
 * and the license and notice files in its jar. The merged jar cannot keep those files, since many
 * have the same name.
 */
public final class LibraryNotices {
  private static final Pattern NOTICE =
      Pattern.compile("(?i)licen[cs]e|notice|copying|third-party");

  /** The notices of the libraries whose jars have none. */
  private static final String SUPPLEMENT = "packaging/library-notices.txt";

  private static final List<String> BROWSER_FOLDERS =
      List.of("src/main/resources/io/millrace/console/lib", "src/main/manual");

  private final DocumentBuilderFactory xml = DocumentBuilderFactory.newDefaultInstance();

  /** The licenses of each parent POM, which many libraries share. */
  private final Map<Path, String> inherited = new HashMap<>();

  /** The files that have each text. */
  private final Map<String, List<String>> texts = new LinkedHashMap<>();

  private Path project;
  private String libraries;
  private Path target;

  /** Sets the root of the sources. */
  public void setProjectFolder(File folder) {
    project = folder.toPath();
  }

  /** Sets the class path, whose jars are in Maven's local repository. */
  public void setLibraries(String classPath) {
    libraries = classPath;
  }

  /** Sets the file to write. */
  public void setTarget(File file) {
    target = file.toPath();
  }

  /** Writes the file; fails for a library that needs a notice and has none. */
  public void execute() throws IOException, ParserConfigurationException, SAXException {
    String supplement = Files.readString(project.resolve(SUPPLEMENT));
    add("the Apache License", Files.readString(project.resolve("LICENSE")));
    add("libraries whose jars have no notice", supplement);
    for (String folder : BROWSER_FOLDERS) {
      try (Stream<Path> files = Files.list(project.resolve(folder))) {
        for (Path file : files.filter(f -> f.toString().endsWith(".LICENSE")).sorted().toList()) {
          add(file.getFileName().toString(), Files.readString(file));
        }
      }
    }
    List<String> named = List.of(supplement.split("[\\s,:]+"));
    TreeSet<String> declared = new TreeSet<>();
    for (String entry : libraries.split(File.pathSeparator)) {
      if (entry.endsWith(".jar")) {
        Path jar = Path.of(entry);
        String artifact = jar.getParent().getParent().getFileName().toString();
        String licenses = licenses(jar.getParent());
        if (!addNotices(jar) && !licenses.contains("Apache") && !named.contains(artifact)) {
          throw new IOException(
              "%s (%s) has no license file; add its notice to %s"
                  .formatted(artifact, licenses, SUPPLEMENT));
        }
        declared.add("%s %s: %s".formatted(artifact, jar.getParent().getFileName(), licenses));
      }
    }
    StringBuilder text =
        new StringBuilder(
            "Millrace's server contains these libraries, and its shaded client some of them.\n\n");
    declared.forEach(line -> text.append(line).append('\n'));
    texts.forEach(
        (notice, files) -> {
          text.append('\n');
          files.forEach(file -> text.append("===== ").append(file).append('\n'));
          text.append('\n').append(notice).append('\n');
        });
    Files.writeString(target, text);
  }

  private void add(String file, String text) {
    texts
        .computeIfAbsent(text.replace("\r", "").stripTrailing(), same -> new ArrayList<>())
        .add(file);
  }

  /** Adds the license and notice files of a jar, and returns false if it has none. */
  private boolean addNotices(Path jar) throws IOException {
    boolean hasAny = false;
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        String name = entry.getName();
        if (!name.endsWith(".class") && !entry.isDirectory() && NOTICE.matcher(name).find()) {
          byte[] bytes = zip.getInputStream(entry).readAllBytes();
          add(jar.getFileName() + ": " + name, new String(bytes, StandardCharsets.UTF_8));
          hasAny = true;
        }
      }
    }
    return hasAny;
  }

  /**
   * The licenses that a POM declares or inherits.
   *
   * @param folder its GROUP/ARTIFACT/VERSION in the repository
   */
  private String licenses(Path folder)
      throws IOException, ParserConfigurationException, SAXException {
    Path file =
        folder.resolve(folder.getParent().getFileName() + "-" + folder.getFileName() + ".pom");
    Element pom = xml.newDocumentBuilder().parse(file.toFile()).getDocumentElement();
    List<String> names = values(pom, "licenses/license/name");
    if (!names.isEmpty()) {
      return String.join("; ", names);
    }
    List<String> parentGroup = values(pom, "parent/groupId");
    if (parentGroup.isEmpty()) {
      throw new IOException(file + " declares no license");
    }
    String group = values(pom, "groupId").stream().findFirst().orElse(parentGroup.get(0));
    Path repository = folder.resolve("../".repeat(group.split("\\.").length + 2)).normalize();
    Path parent =
        repository
            .resolve(parentGroup.get(0).replace('.', '/'))
            .resolve(values(pom, "parent/artifactId").get(0))
            .resolve(values(pom, "parent/version").get(0));
    if (!inherited.containsKey(parent)) {
      inherited.put(parent, licenses(parent));
    }
    return inherited.get(parent);
  }

  /** The texts of the elements at a path. XPath would add seconds to each build. */
  private static List<String> values(Node element, String path) {
    String[] steps = path.split("/", 2);
    List<String> found = new ArrayList<>();
    for (Node child = element.getFirstChild(); child != null; child = child.getNextSibling()) {
      if (child.getNodeName().equals(steps[0])) {
        found.addAll(
            steps.length == 1 ? List.of(child.getTextContent().strip()) : values(child, steps[1]));
      }
    }
    return found;
  }
}
