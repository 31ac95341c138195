package dev.converge.node.cli.local;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.internal.Utf8Files;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.lifecycle.internal.DataFolderLock;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The checks before a local cluster starts; each failure says in one line what to do. */
final class Preflight {
  private static final List<String> OF_THE_LAYOUT =
      List.of("node", "http.host", "http.port", "remote", "peers", "actors.port");
  private static final List<String> OF_REGIONS = List.of("region", "regions", "actors.host");

  private Preflight() {}

  /**
   * Checks settings, folders and ports, forgets the data if asked to, and writes each node's
   * configuration. The data is forgotten only when everything else is right. The caller holds the
   * {@link SupervisorLock}, which has checked the data directory itself.
   *
   * @return the PostgreSQL server that was started for regions without a database
   */
  static Optional<LocalPostgres> run(LocalLayout layout, boolean fresh) throws StartupException {
    if (layout.settings().isPresent()) {
      checkSettings(layout.settings().get(), layout.topology());
    }
    if (layout.topology() instanceof LocalRegions regions
        && regions.storage().database().isEmpty()) {
      return Optional.of(runWithPostgres(layout, regions, fresh));
    }
    prepareStorage(layout, fresh);
    writeConfigs(layout);
    return Optional.empty();
  }

  private static LocalPostgres runWithPostgres(
      LocalLayout layout, LocalRegions regions, boolean fresh) throws StartupException {
    Path programs = PostgresPrograms.find();
    prepareStorage(layout, fresh);
    LocalPostgres postgres = LocalPostgres.start(programs, layout);
    try {
      regions.schemas().prepare(postgres.address(), false, "Delete the data with --fresh.");
      writeConfigs(layout);
      return postgres;
    } catch (StartupException | RuntimeException e) {
      postgres.close();
      throw e;
    }
  }

  private static void prepareStorage(LocalLayout layout, boolean fresh) throws StartupException {
    // The folders first: a second start of a running cluster is told so, not of a taken port.
    checkFolders(layout, fresh);
    checkPorts(layout);
    layout.topology().prepare(layout.nodes(), fresh);
    if (fresh) {
      for (Path folder : nodeFolders(layout)) {
        delete(folder);
      }
    }
  }

  private static void writeConfigs(LocalLayout layout) throws StartupException {
    for (int n = 1; n <= layout.nodes(); n++) {
      writeConfig(layout, n);
    }
  }

  private static void checkSettings(Path file, LocalTopology topology) throws StartupException {
    Config said;
    try {
      said = Utf8Files.parse(file);
    } catch (NoSuchFileException e) {
      throw new StartupException(
          "The configuration file " + file + " cannot be read: it does not exist.", e);
    } catch (ConfigException | IOException e) {
      throw new StartupException(
          "The configuration file " + file + " cannot be read: " + e.getMessage(), e);
    }
    String count = "--" + topology.noun() + "s";
    refuse(file, said, OF_THE_LAYOUT, "--http-port, --remote-port, " + count + " or --data");
    if (topology instanceof LocalRegions) {
      refuse(file, said, OF_REGIONS, "--regions, --workers or --database");
    }
  }

  private static void refuse(Path file, Config said, List<String> keys, String options)
      throws StartupException {
    for (String key : keys) {
      if (said.hasPathOrNull("converge." + key)) {
        throw new StartupException(
            (file + " sets converge." + key + ", which the local cluster manages.")
                + (" Remove the setting and use " + options + " instead."));
      }
    }
  }

  static void checkDataDirectory(LocalLayout layout) throws StartupException {
    try {
      Files.createDirectories(layout.data());
    } catch (IOException e) {
      throw new StartupException(
          "The data directory " + layout.data() + " cannot be created: " + e.getMessage(), e);
    }
    if (!Files.isWritable(layout.data())) {
      throw new StartupException(
          "The data directory " + layout.data() + " is not writable. Choose another with --data.");
    }
  }

  private static void checkFolders(LocalLayout layout, boolean fresh) throws StartupException {
    for (int n = 1; n <= layout.nodes(); n++) {
      DataFolderLock.acquire(layout.folder(n)).close();
    }
    if (fresh) {
      for (Path folder : nodeFolders(layout)) {
        DataFolderLock.acquire(folder).close();
      }
    }
  }

  private static void checkPorts(LocalLayout layout) throws StartupException {
    if (layout.signInPort().isPresent()) {
      int port = layout.signInPort().getAsInt();
      if (layout.usesPort(port)) {
        throw new StartupException(
            "--dev-users " + port + " is a port of the cluster itself. Choose another.");
      }
      checkPort(port, "the development sign-in", "--dev-users");
    }
    for (int n = 1; n <= layout.nodes(); n++) {
      checkPort(layout.httpPort() + n - 1, "HTTP on " + layout.name(n), "--http-port");
      checkPort(layout.remotePort() + n - 1, "replication on " + layout.name(n), "--remote-port");
      if (layout.topology() instanceof LocalRegions) {
        int port = layout.remotePort() + layout.nodes() + n - 1;
        checkPort(port, "cluster traffic on " + layout.name(n), "--remote-port");
      }
    }
  }

  private static void checkPort(int port, String purpose, String option) throws StartupException {
    if (!FreePorts.isFree(port)) {
      throw new StartupException(
          ("Port "
                  + port
                  + " on "
                  + LocalLayout.HOST
                  + " is already in use (needed for "
                  + purpose
                  + "). ")
              + "Stop the process that uses it, or choose another port range with "
              + option
              + ".");
    }
  }

  /** Returns the folders that nodes of this or an earlier, larger cluster have left. */
  private static List<Path> nodeFolders(LocalLayout layout) throws StartupException {
    Path data = layout.data();
    try (Stream<Path> entries = Files.list(data)) {
      return entries
          .filter(p -> layout.topology().ownsFolder(p.getFileName().toString()))
          .filter(p -> Files.isDirectory(p, LinkOption.NOFOLLOW_LINKS))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new StartupException("The data directory " + data + " cannot be read: " + e, e);
    }
  }

  /** Deletes a folder with all that is in it. Links are deleted, not followed. */
  static void delete(Path folder) throws StartupException {
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    } catch (IOException | UncheckedIOException e) {
      throw new StartupException("The data in " + folder + " cannot be deleted: " + e, e);
    }
  }

  private static void writeConfig(LocalLayout layout, int n) throws StartupException {
    Path file = layout.configFile(n);
    try {
      Files.createDirectories(layout.folder(n));
      if (layout.topology() instanceof LocalRegions regions) {
        Files.createDirectories(LocalRegions.sharedDir(layout.data(), regions.replicaName(n)));
      }
      LocalSecurity.createSecret(layout.data());
      Files.writeString(file, layout.configText(n));
      ConfigLoader.load(file);
    } catch (IOException e) {
      throw new StartupException("The configuration " + file + " cannot be written: " + e, e);
    } catch (InvalidConfigException e) {
      throw new StartupException(String.valueOf(e.getMessage()), e);
    }
  }
}
