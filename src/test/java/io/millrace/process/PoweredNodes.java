package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.TestNodes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Nodes in processes, each with an ext4 volume on a loop device. A power cut leaves what has
 * reached the device.
 */
final class PoweredNodes implements AutoCloseable {
  private final TestNodes plan;
  private final Map<Integer, BrokerProcess> running = new HashMap<>();
  private final Set<Integer> mounted = new HashSet<>();

  private final Set<Path> pools = new HashSet<>();

  PoweredNodes(TestNodes plan) {
    this.plan = plan;
  }

  /** Creates the volumes; false if this user cannot mount them. */
  boolean format() throws IOException {
    for (int node : plan.ids()) {
      Files.createDirectories(plan.data(node));
      if (!succeeds("truncate", "-s", "1G", image(node))
          || !succeeds("mkfs.ext4", "-q", image(node))
          || !mount(node)) {
        return false;
      }
      Files.delete(plan.data(node).resolve("lost+found"));
    }
    return true;
  }

  /** Creates volumes whose blocks come from a pool, as thin volumes of LVM do. */
  void formatThin(String fileSystem) throws IOException {
    for (int node : plan.ids()) {
      Files.createDirectories(plan.data(node));
      Path pool = Files.createDirectories(pool(node));
      run("mount", "-t", "tmpfs", "-o", "size=450m", "none", pool.toString());
      pools.add(pool);
      run("truncate", "-s", "400M", image(node));
      run(
          "mkfs." + fileSystem,
          "-q",
          "-b",
          fileSystem.equals("xfs") ? "size=4096" : "4096",
          image(node));
      run("fallocate", "-l", "400M", image(node)); // The file system's own journal must not fail.
      run("mount", "-o", "loop", image(node), plan.data(node).toString());
      mounted.add(node);
      run("fstrim", plan.data(node).toString());
      Files.deleteIfExists(plan.data(node).resolve("lost+found"));
    }
  }

  /** Lets the write-backs of all new blocks fail, until the result is closed. */
  Closeable exhaustPool(int node) throws IOException {
    run("fstrim", plan.data(node).toString());
    Path filler = pool(node).resolve("filler");
    assertThat(succeeds("dd", "if=/dev/zero", "of=" + filler, "bs=1M"))
        .as("the pool has an end")
        .isFalse();
    return () -> Files.delete(filler);
  }

  /** Has the kernel write a volume's cache back; false if that fails. */
  boolean writeBack(int node) throws IOException {
    return succeeds("sync", "--file-system", plan.data(node).toString());
  }

  /** Mounts the thin volume of a stopped node again, which empties its page cache. */
  void remount(int node) throws IOException {
    unmount(node);
    run("mount", "-o", "loop", image(node), plan.data(node).toString());
    mounted.add(node);
  }

  BrokerProcess process(int node) {
    return running.get(node);
  }

  void start() throws IOException, InterruptedException {
    start(BrokerProcess.JAR);
  }

  void start(Path jar) throws IOException, InterruptedException {
    for (int node : plan.ids()) {
      launch(node, jar);
    }
    for (BrokerProcess node : running.values()) {
      node.awaitReady();
    }
  }

  /** Starts a node, and does not wait for it. */
  void launch(int node) throws IOException {
    launch(node, BrokerProcess.JAR);
  }

  /** Stops a node cleanly, and starts it with this build. */
  void upgrade(int node) throws IOException, InterruptedException {
    try (BrokerProcess earlier = running.remove(node)) {
      assertThat(earlier.terminate()).isZero();
    }
    launch(node);
    running.get(node).awaitReady();
  }

  private void launch(int node, Path jar) throws IOException {
    running.put(
        node,
        BrokerProcess.launch(
            jar,
            plan.data(node),
            plan.settings(node).entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .toArray(String[]::new)));
  }

  /**
   * Cuts the power of these nodes. An unmount writes the cache, so each device is copied before it.
   */
  void cutPower(List<Integer> nodes) throws IOException {
    kill(nodes);
    for (int node : nodes) {
      assertThat(succeeds("cp", image(node), image(node) + ".left")).isTrue();
    }
    for (int node : nodes) {
      unmount(node);
      Files.move(
          Path.of(image(node) + ".left"),
          Path.of(image(node)),
          StandardCopyOption.REPLACE_EXISTING);
      assertThat(mount(node)).isTrue();
      markRebooted(plan.data(node));
    }
  }

  /** Lets the next start find the id of another boot. */
  static void markRebooted(Path data) throws IOException {
    Files.writeString(data.resolve("running"), "another boot\n\n");
  }

  void kill(List<Integer> nodes) {
    List<BrokerProcess> killed =
        nodes.stream().filter(running::containsKey).map(running::remove).toList();
    killed.forEach(node -> ProcessHandle.of(node.pid()).ifPresent(ProcessHandle::destroyForcibly));
    killed.forEach(BrokerProcess::close);
  }

  private String image(int node) {
    return pools.contains(pool(node)) ? pool(node) + "/image" : plan.data(node) + ".img";
  }

  private Path pool(int node) {
    return Path.of(plan.data(node) + ".pool");
  }

  private static void run(String... command) throws IOException {
    assertThat(succeeds(command)).as(String.join(" ", command)).isTrue();
  }

  private boolean mount(int node) throws IOException {
    return succeeds(
            "mount", "-o", "loop,commit=600,noinit_itable", image(node), plan.data(node).toString())
        && mounted.add(node);
  }

  private void unmount(int node) throws IOException {
    assertThat(succeeds("umount", plan.data(node).toString())).isTrue();
    mounted.remove(node);
  }

  private static boolean succeeds(String... command) throws IOException {
    // Through env, a missing program is an exit code.
    return new ProcessBuilder(Stream.concat(Stream.of("env"), Stream.of(command)).toList())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start()
            .onExit()
            .join()
            .exitValue()
        == 0;
  }

  @Override
  public void close() throws IOException {
    running.forEach(
        (node, process) -> System.out.println("node " + node + ":\n" + process.output()));
    kill(List.copyOf(running.keySet()));
    for (int node : List.copyOf(mounted)) {
      unmount(node);
    }
    for (Path pool : pools) {
      run("umount", "--lazy", pool.toString());
    }
  }
}
