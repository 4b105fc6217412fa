package io.millrace.test;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JarCacheTest {
  @TempDir private Path folder;

  private JarCache cache() {
    return new JarCache(folder.resolve("cache"));
  }

  private ServerJar jar(String content) throws IOException {
    Path file = Files.writeString(Files.createTempFile(folder, "server", ".jar"), content);
    return ServerJar.of(file.toUri().toURL());
  }

  @Test
  void shouldGiveFourAtOnceTheWholeJarWithOneTime() throws Exception {
    // given
    ServerJar source = jar("x".repeat(8 << 20));
    CyclicBarrier together = new CyclicBarrier(4);
    Callable<List<Object>> use =
        () -> {
          together.await();
          Path jar = cache().get(source);
          return List.of(jar, Files.size(jar), Files.getLastModifiedTime(jar));
        };
    ExecutorService builds = Executors.newFixedThreadPool(4);

    // when
    List<Future<List<Object>>> seen = builds.invokeAll(Collections.nCopies(4, use));
    builds.shutdown();

    // then
    Path jar = cache().get(source);
    for (Future<List<Object>> each : seen) {
      assertThat(each.get()).containsExactly(jar, 8L << 20, Files.getLastModifiedTime(jar));
    }
    assertThat(jar.getParent()).isDirectoryNotContaining("glob:**.part");
  }

  @Test
  void shouldUnpackFromTheArtifactAndReplaceWhatIsCutOff() throws IOException {
    // given
    Path artifact = folder.resolve("my artifact.jar");
    try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(artifact))) {
      zip.putNextEntry(new ZipEntry("millrace.jar"));
      zip.write(new byte[] {'a', 'b'});
    }
    ServerJar source =
        ServerJar.of(URI.create("jar:" + artifact.toUri() + "!/millrace.jar").toURL());
    Path jar = cache().get(source);
    FileTime time = Files.getLastModifiedTime(jar);
    Files.setLastModifiedTime(Files.writeString(jar, "a"), time);

    // when // then
    assertThat(cache().get(source)).isEqualTo(jar).hasContent("ab");
  }

  @Test
  void shouldDeleteOnlyTheEntryThatWasUsedLeastRecently() throws IOException {
    // given
    List<Path> jars = new ArrayList<>();
    for (int i = 0; i < JarCache.MAX_ENTRIES; i++) {
      jars.add(cache().get(jar("build " + i)));
      Files.setLastModifiedTime(jars.get(i).resolveSibling("used-by"), FileTime.fromMillis(i + 1));
    }
    Path foreign = Files.createDirectory(folder.resolve("cache/mine"));
    cache().get(jar("build 0"));

    // when
    Path added = cache().get(jar("build 9"));

    // then
    assertThat(jars.remove(1).getParent()).doesNotExist();
    assertThat(jars).allMatch(Files::exists);
    assertThat(added).hasContent("build 9");
    assertThat(foreign).exists();
  }

  @Test
  void shouldBeWhereTheSystemHasItsCaches() {
    // given
    Map<String, String> linux = Map.of("user.home", "/home/ann", "os.name", "Linux");
    Map<String, String> mac = Map.of("user.home", "/Users/ann", "os.name", "Mac OS X");
    Map<String, String> xdg = Map.of("XDG_CACHE_HOME", "/fast");

    // when // then
    assertThat(JarCache.directory(linux::get, name -> ""))
        .contains(Path.of("/home/ann/.cache/millrace-test"));
    assertThat(JarCache.directory(mac::get, name -> null))
        .contains(Path.of("/Users/ann/Library/Caches/millrace-test"));
    assertThat(JarCache.directory(linux::get, xdg::get)).contains(Path.of("/fast/millrace-test"));
    assertThat(JarCache.directory(Map.of(JarCache.PROPERTY, "/own")::get, xdg::get))
        .contains(Path.of("/own"));
  }

  @Test
  void shouldBeNowhereIfAskedOrWithoutAHome() {
    assertThat(JarCache.directory(Map.of(JarCache.PROPERTY, "")::get, name -> "/fast")).isEmpty();
    assertThat(JarCache.directory(Map.of("user.home", "?")::get, name -> null)).isEmpty();
  }
}
