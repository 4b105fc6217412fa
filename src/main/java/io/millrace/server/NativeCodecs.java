package io.millrace.server;

import io.millrace.log.Disk;
import io.millrace.model.StreamException;
import io.millrace.model.system.Windows;
import io.millrace.record.CompressionType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loading of snappy and zstd at the start. Their libraries unpack themselves into a folder, and
 * fail for the life of the process if they cannot run from there. So the folder is tested first:
 * one in the temporary directory, or else one in the data directory. It is deleted afterwards.
 *
 * <p>A node starts without them too, as it must on a full disk. Snappy's library then uses its
 * slower Java code, and requests that need zstd fail.
 */
final class NativeCodecs {
  private static final Logger LOG = LoggerFactory.getLogger(NativeCodecs.class);
  private static final List<String> FOLDER_PROPERTIES =
      List.of("org.xerial.snappy.tempdir", "ZstdTempFolder");
  private static final long LIBRARY_BYTES = 2 << 20;

  private NativeCodecs() {}

  /** Loads the codecs; the data directory must be locked. Blocks. */
  static synchronized void load(Disk disk, Path dataDirectory) {
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"), "millrace-" + UUID.randomUUID());
    Path own = dataDirectory.resolve("native");
    // Windows keeps a loaded library, so each start would leave a temporary folder behind.
    for (Path folder : Windows.governs(own) ? List.of(own, temporary) : List.of(temporary, own)) {
      try {
        prepare(disk, folder);
        loadFrom(folder);
        return;
      } catch (IOException e) {
        LOG.info("cannot unpack the codecs: folder={} cause={}", folder, e.toString());
      } finally {
        delete(disk, folder);
      }
    }
    LOG.warn(
        "the native codecs are not loaded, so requests with zstd may fail with CODEC_UNAVAILABLE:"
            + " java.io.tmpdir or data.dir must be writable, have space and not be mounted noexec");
  }

  private static void prepare(Disk disk, Path folder) throws IOException {
    delete(disk, folder); // A killed process may have left it.
    Files.createDirectory(folder);
    Path probe = Files.createFile(folder.resolve("probe"));
    if (!probe.toFile().setExecutable(true) || !Files.isExecutable(probe)) {
      throw new IOException("its files cannot be executed");
    }
    if (folder.toFile().getUsableSpace() < LIBRARY_BYTES) {
      throw new IOException("it has no space");
    }
  }

  private static void loadFrom(Path folder) {
    List<String> unset =
        FOLDER_PROPERTIES.stream().filter(name -> System.getProperty(name) == null).toList();
    unset.forEach(name -> System.setProperty(name, folder.toString()));
    for (CompressionType type : List.of(CompressionType.SNAPPY, CompressionType.ZSTD)) {
      try {
        type.requireCodec();
      } catch (StreamException e) {
        LOG.error("{} does not load: requests that need it fail with CODEC_UNAVAILABLE", type, e);
      }
    }
    unset.forEach(System::clearProperty);
  }

  private static void delete(Disk disk, Path folder) {
    try {
      if (Files.exists(folder)) {
        disk.delete(folder);
      }
    } catch (IOException e) {
      LOG.debug("cannot delete {}", folder, e); // Windows keeps a library that is loaded.
    }
  }
}
