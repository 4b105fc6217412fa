package io.millrace.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import io.netty.buffer.PooledByteBufAllocator;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Holds the main classes to the package table and the rules of style. */
class ArchitectureTest {

  private final JavaClasses main = ImportedClasses.main();

  private final PackageRules packages = new PackageRules(PackagePlan.ROOT);
  private final CodeRules code = new CodeRules(PackagePlan.ROOT);

  @Test
  void shouldHaveClassesToLookAt() {
    assertThat(main).isNotEmpty();
  }

  @Test
  void shouldFollowThePackageTable() {
    packages.followThePackageTable().check(main);
  }

  @Test
  void shouldFollowThePackageTableInImportLines() {
    assertThat(SourceFile.below(Path.of("src/main/java")))
        .isNotEmpty()
        .flatMap(
            file ->
                packages.forbiddenImports(Files.readString(file)).stream()
                    .map(name -> file + " imports " + name)
                    .toList())
        .isEmpty();
  }

  @Test
  void shouldFindAnImportThatLeavesNoTraceInTheClass() {
    // given
    String source =
        """
        package io.millrace.log;

        import static io.millrace.server.Server.NAME;

        import io.millrace.model.Removal.Kind;
        import io.vertx.core.Future;
        import java.util.List;
        """;

    // when // then
    assertThat(packages.forbiddenImports(source))
        .containsExactly("io.millrace.server", "io.vertx.core");
  }

  @Test
  void shouldHaveNoPackageCycles() {
    packages.haveNoCycles().check(main);
  }

  @Test
  void shouldKeepHandlersOutOfTheLoops() {
    packages.keepHandlersOutOfTheLoops().check(main);
  }

  @Test
  void shouldHaveTellingNames() {
    code.haveTellingNames().check(main);
  }

  @Test
  void shouldBeFinalUnlessExtended() {
    code.areFinalUnlessExtended().check(main);
  }

  @Test
  void shouldNotSleepOrPrintStackTraces() {
    code.avoidWhatIsUsedNowhere().check(main);
  }

  @Test
  void shouldShareThePoolOfBuffersWithVertx() {
    noClasses().should().accessField(PooledByteBufAllocator.class, "DEFAULT").check(main);
  }

  @Test
  void shouldReadTheWallClockInOnePlace() {
    code.readTheWallClockInOnePlace().check(main);
  }

  @Test
  void shouldDivideTheHeapInOnePlace() {
    code.divideTheHeapInOnePlace().check(main);
  }

  @Test
  void shouldLeaveTheConsoleToTheCommands() {
    code.leaveTheConsoleToTheCommands().check(main);
  }

  @Test
  void shouldRemoveFilesOnlyWhereListed() {
    code.removeFilesOnlyWhereListed().check(main);
  }

  @Test
  void shouldLeaveThreadsToThoseWhoWire() {
    code.leaveThreadsToThoseWhoWire().check(main);
  }

  @Test
  void shouldReachResourcesThroughAccessControl() {
    code.reachResourcesThroughAccessControl().check(main);
  }

  /** Each of these is looked at on a real disk, and all that call them on a simulated one. */
  @Test
  void shouldMakeBytesDurableOnlyThroughItsPorts() {
    assertThat(SyncCalls.toTheMachine())
        .containsExactly(
            "NioDisk.syncDirectory",
            "NioDiskFile.sync",
            "NioMetadataDirectory$NioAppendFile.sync",
            "NioMetadataDirectory.sync",
            "PageCache.drop");
  }
}
