package io.millrace.test;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.UUID;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipEntry;

/**
 * The server's jar before it is unpacked: a resource of the artifact.
 *
 * @param crc with the size, tells one build from another
 */
record ServerJar(URL url, long sizeBytes, long crc) {
  /** Names a file to use in place of the resource, for the tests of this package. */
  private static final String PROPERTY = "millrace.test.jar";

  private static final String NAME = "millrace.jar";

  /** The JVM ignores a class archive once its jar has another time, so all copies get this one. */
  private static final FileTime MODIFIED = FileTime.fromMillis(1_700_000_000_000L);

  static ServerJar find() throws IOException {
    String file = System.getProperty(PROPERTY);
    URL url = file == null ? ServerJar.class.getResource(NAME) : Path.of(file).toUri().toURL();
    if (url == null) {
      throw new FileNotFoundException(
          "the class path has no io/millrace/test/" + NAME + "; depend on millrace-test as it is");
    }
    return of(url);
  }

  static ServerJar of(URL url) throws IOException {
    if (url.openConnection() instanceof JarURLConnection artifact) {
      ZipEntry entry = artifact.getJarEntry();
      return new ServerJar(url, entry.getSize(), entry.getCrc());
    }
    try (CheckedInputStream in = new CheckedInputStream(url.openStream(), new CRC32())) {
      long sizeBytes = in.transferTo(OutputStream.nullOutputStream());
      return new ServerJar(url, sizeBytes, in.getChecksum().getValue());
    }
  }

  /**
   * The jar as a file in this directory, unpacked unless it is there. It is renamed into place, so
   * builds that do this at the same time never see a part of it.
   */
  Path unpack(Path directory) throws IOException {
    Path jar = directory.resolve(NAME);
    if (!isWhole(jar)) {
      Path part = directory.resolve(UUID.randomUUID() + ".part");
      try (InputStream in = url.openStream()) {
        Files.copy(in, part);
        Files.setLastModifiedTime(part, MODIFIED);
        Files.move(part, jar, StandardCopyOption.ATOMIC_MOVE);
      } catch (IOException e) {
        if (!isWhole(jar)) { // Windows does not replace a jar that another build already runs.
          throw e;
        }
      } finally {
        Files.deleteIfExists(part);
      }
    }
    return jar;
  }

  private boolean isWhole(Path jar) throws IOException {
    return Files.isRegularFile(jar)
        && Files.size(jar) == sizeBytes
        && Files.getLastModifiedTime(jar).equals(MODIFIED);
  }
}
