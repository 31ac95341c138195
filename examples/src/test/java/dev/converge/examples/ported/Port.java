package dev.converge.examples.ported;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/** Compiles the source of a Pekko program against Converge, with its imports replaced. */
final class Port {
  /** Prefixes of imported names, and their replacements. The first match counts. */
  private static final List<Map.Entry<String, String>> IMPORTS =
      List.of(
          Map.entry("org.apache.pekko.persistence.typed.javadsl.", "dev.converge.pekko.javadsl."),
          Map.entry("org.apache.pekko.persistence.typed.", "dev.converge.pekko.javadsl."),
          Map.entry("org.apache.pekko.cluster.ddata.typed.javadsl.", "dev.converge.node.ddata."),
          Map.entry("org.apache.pekko.cluster.ddata.", "dev.converge.node.ddata."));

  private static final Pattern IMPORT = Pattern.compile("(?m)^(import (?:static )?)(.*)$");

  private Port() {}

  /** Ports a program whose source is one file. */
  static Class<?> of(Class<?> program, Path directory) throws Exception {
    return of(program, directory, List.of());
  }

  /**
   * Returns the ported class. It has the original's name but a class loader of its own, so it can
   * use only the public parts of other classes in this package.
   *
   * @param replacements literal texts that must occur, and their replacements
   */
  static Class<?> of(Class<?> program, Path directory, List<Map.Entry<String, String>> replacements)
      throws Exception {
    String original =
        Files.readString(Path.of("src/test/java", program.getName().replace('.', '/') + ".java"));
    String source =
        IMPORT
            .matcher(original)
            .replaceAll(line -> Matcher.quoteReplacement(line.group(1) + ported(line.group(2))));
    for (Map.Entry<String, String> replacement : replacements) {
      assertThat(source).contains(replacement.getKey());
      source = source.replace(replacement.getKey(), replacement.getValue());
    }
    assertThat(source)
        .isNotEqualTo(original)
        .doesNotContain(IMPORTS.stream().map(Map.Entry::getKey).toList());

    Path output = Files.createTempDirectory(directory, program.getSimpleName());
    Path file = Files.writeString(output.resolve(program.getSimpleName() + ".java"), source);
    var errors = new ByteArrayOutputStream();
    String classPath = System.getProperty("java.class.path");
    String[] arguments = {
      "-proc:none",
      "-parameters",
      "-encoding",
      "UTF-8",
      "-cp",
      classPath,
      "-d",
      output.toString(),
      file.toString()
    };
    int exit = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments);
    assertThat(exit).as(() -> errors.toString(StandardCharsets.UTF_8)).isZero();
    return new PortedFirst(output).loadClass(program.getName());
  }

  private static String ported(String name) {
    return IMPORTS.stream()
        .filter(prefix -> name.startsWith(prefix.getKey()))
        .findFirst()
        .map(prefix -> prefix.getValue() + name.substring(prefix.getKey().length()))
        .orElse(name);
  }

  private static final class PortedFirst extends URLClassLoader {
    PortedFirst(Path classes) throws IOException {
      super(new URL[] {classes.toUri().toURL()}, Port.class.getClassLoader());
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (findResource(name.replace('.', '/') + ".class") == null) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : findClass(name);
    }
  }
}
