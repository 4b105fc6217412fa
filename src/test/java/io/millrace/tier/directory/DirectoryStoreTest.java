package io.millrace.tier.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.NioDisk;
import io.millrace.tier.MissingObjectException;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.ObjectStoreContract;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DirectoryStoreTest extends ObjectStoreContract {
  private static final long NOW_MS = TimeUnit.DAYS.toMillis(10);

  @TempDir private Path folder;
  private final List<String> calls = new ArrayList<>();

  @Override
  protected ObjectStore newStore() throws IOException {
    return open(folder.resolve("store"));
  }

  private ObjectStore open(Path root) throws IOException {
    return DirectoryStore.open(watched(Disk.class, new NioDisk()), root, PAGE_SIZE, NOW_MS);
  }

  /** Notes the syncs and renames of a disk and of its files. */
  private <T> T watched(Class<T> type, T real) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              switch (method.getName()) {
                case "sync", "rename" -> calls.add(method.getName());
                case "syncDirectory" -> calls.add("sync " + folder.relativize((Path) arguments[0]));
                default -> {}
              }
              try {
                Object result = method.invoke(real, arguments);
                return result instanceof DiskFile file ? watched(DiskFile.class, file) : result;
              } catch (ReflectiveOperationException e) {
                throw e.getCause();
              }
            }));
  }

  @Test
  void shouldSyncTheBytesBeforeTheyHaveANameAndThenEveryNameAboveThem() throws IOException {
    // when
    store.put("p/a/1", text("x"));
    store.putIfAbsent("o/1", text("x"));

    // then
    assertThat(String.join(", ", calls))
        .isEqualTo(
            "sync store, sync , sync, rename, sync store/p/a, sync store/p, sync store,"
                + " sync, sync store/o, sync store");
    assertThat(folder.resolve("store/.unfinished")).isEmptyDirectory();
  }

  @Test
  void shouldDeleteOnlyOldRemainsOfPuts() throws IOException {
    // given
    Path old = Files.writeString(folder.resolve("store/.unfinished/old"), "x");
    Files.setLastModifiedTime(old, FileTime.fromMillis(NOW_MS - TimeUnit.HOURS.toMillis(25)));
    Path recent = Files.writeString(folder.resolve("store/.unfinished/recent"), "x");
    Files.setLastModifiedTime(recent, FileTime.fromMillis(NOW_MS - TimeUnit.HOURS.toMillis(23)));

    // when
    store = newStore();

    // then
    assertThat(old).doesNotExist();
    assertThat(recent).exists();
    assertThat(names("")).isEmpty();
  }

  @Test
  void shouldLeaveNoEmptyFolderOfAPartition() throws IOException {
    // given
    store.put("p/a/1", text("x"));

    // when
    store.delete(List.of("p/a/1"));

    // then
    assertThat(folder.resolve("store/p")).isEmptyDirectory();
  }

  @Test
  void shouldNotTakeAnEmptyMountPointForAnEmptyStore() throws IOException {
    // given
    store.put("a", text("x"));
    Files.move(folder.resolve("store"), folder.resolve("away"));
    Files.createDirectory(folder.resolve("store"));

    // when // then
    assertThatThrownBy(() -> store.get("a"))
        .isNotInstanceOf(MissingObjectException.class)
        .hasMessageEndingWith("is its disk mounted?");
    assertThatThrownBy(() -> store.list("", "")).hasMessageEndingWith("is its disk mounted?");
    assertThatThrownBy(() -> store.put("b", text(""))).hasMessageEndingWith("mounted?");
  }

  @Test
  void shouldSayWhyADirectoryCannotBeUsed() throws IOException {
    // given
    Path file = Files.createFile(folder.resolve("file"));

    // when // then
    assertThatThrownBy(() -> open(folder.resolve("no/such")))
        .hasMessage(
            "cannot use the store in %s/no/such: neither it nor its parent exists; create it or"
                + " mount its disk",
            folder);
    assertThatThrownBy(() -> open(file)).hasMessageStartingWith("cannot use the store in " + file);
  }

  @ParameterizedTest
  @ValueSource(strings = {"../outside", "a/../../outside", "/outside", "", "a//b", ".unfinished/a"})
  void shouldRefuseANameThatIsNotBelowItsDirectory(String name) {
    assertThatThrownBy(() -> store.get(name)).hasMessageEndingWith("that is no name of an object");
  }
}
