package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.cli.local.FreePorts;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.instruction.ConstantInstruction;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A program that uses what the latest release's manual shows of the Java API. */
@Tag("integration")
class ReleasedProgramTest {
  @TempDir Path folder;

  @Test
  void runsAsItWasCompiled() throws Exception {
    Path jar = Release.LATEST.program();
    URL[] path = {withUpgradedSettings(jar).toUri().toURL(), jar.toUri().toURL()};
    try (URLClassLoader classes = new URLClassLoader(path)) {
      classes
          .loadClass("depot.Depot")
          .getMethod("run", Path.class, int.class)
          .invoke(null, folder, FreePorts.row(2, new Random()));
    }
  }

  /** Adds the line of the upgrade notes to the settings, which are a constant of the program. */
  private Path withUpgradedSettings(Path jar) throws IOException {
    Path file = Files.createDirectories(folder.resolve("upgraded/depot")).resolve("Depot.class");
    CodeTransform addsLine =
        (code, element) -> {
          if (element instanceof ConstantInstruction constant
              && constant.constantValue() instanceof String text
              && text.contains("converge {")) {
            code.ldc(text + "converge.security.without-token = operate");
          } else {
            code.with(element);
          }
        };
    try (FileSystem files = FileSystems.newFileSystem(jar)) {
      ClassModel released = ClassFile.of().parse(files.getPath("depot/Depot.class"));
      Files.write(
          file,
          ClassFile.of()
              .transformClass(released, ClassTransform.transformingMethodBodies(addsLine)));
    }
    return folder.resolve("upgraded");
  }

  @Test
  void compilesAsItWasWritten() throws IOException {
    Path sources = Release.LATEST.programSources();
    Programs.compile(sources, System.getProperty("java.class.path"), folder);
    assertThat(folder.resolve("depot/Depot.class")).exists();
  }
}
