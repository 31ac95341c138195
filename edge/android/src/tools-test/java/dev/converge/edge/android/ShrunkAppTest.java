package dev.converge.edge.android;

import static org.assertj.core.api.Assertions.assertThat;

import com.android.tools.r8.D8;
import com.android.tools.r8.D8Command;
import com.android.tools.r8.JdkClassFileProvider;
import com.android.tools.r8.OutputMode;
import com.android.tools.r8.R8;
import com.android.tools.r8.R8Command;
import com.android.tools.r8.origin.Origin;
import dev.converge.node.entity.PathEdit;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.Rule;
import org.junit.Test;
import org.junit.rules.TemporaryFolder;

/**
 * Puts an app through Android's compilers, which turn records into classes and drop what only
 * reflection uses.
 */
public class ShrunkAppTest {
  private static final int API = 26;
  private static final Path JDK = Path.of(System.getProperty("java.home"));

  @Rule public final TemporaryFolder folder = new TemporaryFolder();

  /**
   * Has both compilers write class files, so that the result can run here, on the SQLite of Android
   * 8.
   */
  @Test
  public void the_app_sees_the_same_when_desugared_and_shrunk() throws Exception {
    Path desugared = folder.getRoot().toPath().resolve("desugared.jar");
    Path shrunk = desugared.resolveSibling("shrunk.jar");
    D8.run(
        D8Command.builder()
            .addProgramFiles(program())
            .addLibraryResourceProvider(JdkClassFileProvider.fromJdkHome(JDK))
            .setMinApiLevel(API)
            .setOutput(desugared, OutputMode.ClassFile)
            .build());
    R8.run(shrinking(List.of(desugared)).setOutput(shrunk, OutputMode.ClassFile).build());
    String expected = SampleApp.run(folder.newFolder());
    for (Path jar : List.of(desugared, shrunk)) {
      URL[] path = {
        jar.toUri().toURL(), onClassPath(".*sqlite-jdbc-3.18.*").get(0).toUri().toURL()
      };
      try (URLClassLoader app = new URLClassLoader(path, ClassLoader.getPlatformClassLoader())) {
        Class.forName("org.sqlite.JDBC", true, app);
        assertThat(app.loadClass(PathEdit.class.getName()).isRecord()).isFalse();
        assertThat(
                app.loadClass(SampleApp.class.getName())
                    .getMethod("run", File.class)
                    .invoke(null, folder.newFolder()))
            .isEqualTo(expected);
      }
    }
    Path dex = desugared.resolveSibling("dex.zip");
    D8.run(
        D8Command.builder()
            .addProgramFiles(shrunk)
            .setDisableDesugaring(true)
            .setMinApiLevel(API)
            .setOutput(dex, OutputMode.DexIndexed)
            .build());
    assertThat(dex).isNotEmptyFile();
  }

  private static R8Command.Builder shrinking(List<Path> program) throws IOException {
    List<String> used =
        List.of(
            "-keep class **.SampleApp { public *; }", "-keep class **.EdgeClient { public *; }");
    return R8Command.builder()
        .addProgramFiles(program)
        .addLibraryResourceProvider(JdkClassFileProvider.fromJdkHome(JDK))
        .addProguardConfigurationFiles(Path.of("src/main/resources/META-INF/proguard/converge.pro"))
        .addProguardConfiguration(used, Origin.unknown());
  }

  private static List<Path> program() throws IOException {
    List<Path> files =
        new ArrayList<>(
            onClassPath(
                "(converge-(?!edge-android)|jackson-|Java-WebSocket|slf4j-api|jspecify).*jar"));
    try (DirectoryStream<Path> app =
        Files.newDirectoryStream(
            Path.of("target/test-classes/dev/converge/edge/android"), "SampleApp*")) {
      app.forEach(files::add);
    }
    return files;
  }

  private static List<Path> onClassPath(String name) {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(Path::of)
        .filter(jar -> jar.toFile().getName().matches(name))
        .toList();
  }
}
