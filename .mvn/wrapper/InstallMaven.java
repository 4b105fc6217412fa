import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Authenticator;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The download of Maven for mvnw and mvnw.cmd. Arguments: URL, SHA-256, target directory. */
final class InstallMaven {
  private static final int TIMEOUT_MS = 60_000;
  private static final int CONNECT_TIMEOUT_MS = 15_000;
  private static final int ATTEMPTS = 3;
  private static final long PAUSE_MS = 2_000;

  public static void main(String[] arguments) throws NoSuchAlgorithmException, InterruptedException {
    String url = arguments[0];
    String mirror = System.getenv().getOrDefault("MVNW_REPOURL", "");
    if (!mirror.isEmpty()) {
      String file = url.substring(url.lastIndexOf('/') + 1);
      String version = file.replaceAll("^apache-maven-|-bin\\.zip$", "");
      url =
          mirror.replaceFirst("/$", "") + "/org/apache/maven/apache-maven/" + version + "/" + file;
    }
    System.err.println("Downloading Maven to " + arguments[2]);
    try {
      byte[] zip = downloadWithRetries(URI.create(url).toURL());
      String sum = HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(zip));
      if (!sum.equals(arguments[1])) {
        throw new IOException("its SHA-256 is " + sum + ", expected " + arguments[1]);
      }
      install(zip, Path.of(arguments[2]).toAbsolutePath());
    } catch (IOException e) {
      System.err.println("mvnw: cannot install Maven: " + withoutPassword(e));
      System.exit(1);
    }
  }

  private static String withoutPassword(IOException failure) {
    return failure.toString().replaceAll("//[^/ ]*@", "//");
  }

  private static byte[] downloadWithRetries(URL url) throws IOException, InterruptedException {
    for (int attempt = 1; attempt < ATTEMPTS; attempt++) {
      try {
        return download(url);
      } catch (IOException e) {
        System.err.println("mvnw: will retry: " + withoutPassword(e));
        Thread.sleep(attempt * PAUSE_MS);
      }
    }
    return download(url);
  }

  private static byte[] download(URL url) throws IOException {
    System.setProperty("java.net.useSystemProxies", "true");
    // By default, Java sends no password to a proxy for HTTPS.
    System.setProperty("jdk.http.auth.tunneling.disabledSchemes", "");
    String named =
        System.getenv()
            .getOrDefault("https_proxy", System.getenv().getOrDefault("HTTPS_PROXY", ""));
    URLConnection connection =
        named.isEmpty() || !url.getProtocol().equals("https") || isExempt(url.getHost())
            ? url.openConnection()
            : url.openConnection(proxy(named));
    Authenticator.setDefault(new Credentials(named, url.toString()));
    connection.setConnectTimeout(CONNECT_TIMEOUT_MS);
    connection.setReadTimeout(TIMEOUT_MS);
    try (InputStream in = connection.getInputStream()) {
      byte[] bytes = in.readAllBytes();
      if (bytes.length < connection.getContentLengthLong()) {
        throw new IOException("the download ended after " + bytes.length + " bytes");
      }
      return bytes;
    }
  }

  private static boolean isExempt(String host) {
    String list =
        System.getenv().getOrDefault("no_proxy", System.getenv().getOrDefault("NO_PROXY", ""));
    return Stream.of(list.split("[, ]+"))
        .anyMatch(
            each ->
                each.equals("*") || ("." + host).endsWith("." + each.replaceFirst("^\\*?\\.", "")));
  }

  /** The passwords in the addresses of the proxy and the mirror, each for its own host. */
  private static final class Credentials extends Authenticator {
    private final String proxy;
    private final String server;

    Credentials(String proxy, String server) {
      this.proxy = proxy;
      this.server = server;
    }

    @Override
    protected PasswordAuthentication getPasswordAuthentication() {
      String address = getRequestorType() == RequestorType.PROXY ? proxy : server;
      URI uri = address.isEmpty() ? null : uri(address);
      if (uri == null
          || uri.getUserInfo() == null
          || !getRequestingHost().equalsIgnoreCase(uri.getHost())) {
        return null;
      }
      String[] parts = uri.getUserInfo().split(":", 2);
      return new PasswordAuthentication(parts[0], (parts.length > 1 ? parts[1] : "").toCharArray());
    }
  }

  private static URI uri(String address) {
    return URI.create(address.contains("://") ? address : "http://" + address);
  }

  private static Proxy proxy(String address) {
    URI uri = uri(address);
    return new Proxy(
        Proxy.Type.HTTP,
        new InetSocketAddress(uri.getHost(), uri.getPort() < 0 ? 80 : uri.getPort()));
  }

  /** The directory appears whole, also if several builds install it at once. */
  private static void install(byte[] zip, Path home) throws IOException {
    Path work = Files.createTempDirectory(Files.createDirectories(home.getParent()), "unfinished");
    Path unpacked = work.resolve("maven");
    try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(zip))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        if (!entry.isDirectory()) {
          Path file = unpacked.resolve(entry.getName().split("/", 2)[1]);
          Files.createDirectories(file.getParent());
          Files.copy(in, file);
        }
      }
      Files.move(unpacked, home, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      if (!Files.exists(home.resolve("bin/mvn"))) {
        throw e;
      }
    } finally {
      try (Stream<Path> left = Files.walk(work)) {
        for (Path path : left.sorted(Comparator.reverseOrder()).toList()) {
          Files.delete(path);
        }
      }
    }
  }
}
