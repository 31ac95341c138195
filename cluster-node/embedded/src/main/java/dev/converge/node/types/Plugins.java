package dev.converge.node.types;

import dev.converge.node.entity.HostedType;
import dev.converge.pekko.migration.MigrationAdapter;
import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Entity types of a user's own in a folder of jars, each named in its jar's {@code
 * META-INF/services}. All jars share one class loader, below the node's own; a change of them
 * counts at the next start.
 */
public final class Plugins {
  private static final Logger LOG = Loggers.of(Plugins.class);
  private static final String SERVICES = "META-INF/services/" + HostedType.class.getName();
  private static final String ACTORS = "META-INF/services/dev.converge.node.ActorPlugin";
  private static final String ADAPTERS = "META-INF/services/" + MigrationAdapter.class.getName();

  private static final String SCHEDULES =
      "META-INF/services/dev.converge.node.schedule.SchedulePlugin";

  private Plugins() {}

  /**
   * Returns a loader of the jars in {@code folder}, in the order of their names; the node's own if
   * there is no such folder, or nothing in it. A file that is no jar is skipped and reported. Open
   * as long as the process.
   *
   * @throws UncheckedIOException if the folder cannot be read
   */
  public static ClassLoader in(Path folder) {
    ClassLoader own = Plugins.class.getClassLoader();
    if (!Files.isDirectory(folder)) {
      return own;
    }
    List<URL> jars = new ArrayList<>();
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.sorted().toList()) {
        if (file.toString().endsWith(".jar") && isReadable(file)) {
          jars.add(url(file));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the plugin directory " + folder, e);
    }
    return jars.isEmpty() ? own : new URLClassLoader(jars.toArray(new URL[0]), own);
  }

  /** Returns whether a jar can be read; a class loader would skip an unreadable one silently. */
  private static boolean isReadable(Path file) {
    try (JarFile jar = new JarFile(file.toFile())) {
      if (Stream.of(SERVICES, ACTORS, ADAPTERS, SCHEDULES)
          .allMatch(name -> jar.getEntry(name) == null)) {
        LOG.warn("plugin {} declares no entity types: it does not contain {}", file, SERVICES);
      }
      return true;
    } catch (IOException e) {
      LOG.error("skipping plugin {}: not a readable JAR file: {}", file, e.toString());
      return false;
    }
  }

  private static URL url(Path file) {
    try {
      return file.toUri().toURL();
    } catch (MalformedURLException e) {
      throw new IllegalStateException("cannot create a URL for " + file, e);
    }
  }
}
