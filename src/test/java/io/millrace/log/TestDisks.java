package io.millrace.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.BeforeClassTemplateInvocationCallback;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContext;
import org.junit.jupiter.api.extension.ClassTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;

/** The disks of storage tests, and the two runs of a class that is {@link AlsoAsWindows}. */
public final class TestDisks implements ClassTemplateInvocationContextProvider {
  /** The number of disks that the run as Windows has made; null outside of it. */
  private static final ThreadLocal<Integer> WINDOWS_DISKS = new ThreadLocal<>();

  /** The local file system. */
  public static Disk local() {
    return over(new NioDisk(), Files::createLink);
  }

  /** A disk without hard links, for which copies stand in. */
  public static Disk over(Disk disk) {
    return over(
        disk,
        (link, file) -> AtomicFile.copy(disk, file, 0, AtomicFile.sizeBytes(disk, file), link));
  }

  private static Disk over(Disk disk, WindowsDisk.Links links) {
    if (WINDOWS_DISKS.get() == null) {
      return disk;
    }
    WINDOWS_DISKS.set(WINDOWS_DISKS.get() + 1);
    return new WindowsDisk(new WindowsRules(disk), links);
  }

  @Override
  public boolean supportsClassTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<ClassTemplateInvocationContext> provideClassTemplateInvocationContexts(
      ExtensionContext context) {
    return Stream.of(new ClassTemplateInvocationContext() {}, new AsWindows());
  }

  private static final class AsWindows
      implements ClassTemplateInvocationContext,
          BeforeClassTemplateInvocationCallback,
          AfterClassTemplateInvocationCallback {
    @Override
    public String getDisplayName(int invocationIndex) {
      return "as Windows";
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(this);
    }

    @Override
    public void beforeClassTemplateInvocation(ExtensionContext context) {
      WINDOWS_DISKS.set(0);
    }

    @Override
    public void afterClassTemplateInvocation(ExtensionContext context) {
      int made = WINDOWS_DISKS.get();
      WINDOWS_DISKS.remove();
      assertThat(made).as("disks that the tests took from TestDisks").isPositive();
    }
  }
}
