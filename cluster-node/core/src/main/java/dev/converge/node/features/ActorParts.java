package dev.converge.node.features;

import dev.converge.node.backup.JdbcActorBackup;
import dev.converge.node.backup.Part;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.internal.NetworkConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.region.RegionProvider;
import dev.converge.node.storage.RegionDatabases;
import dev.converge.node.wiring.NodeSetup;
import dev.converge.node.wiring.StorageWiring;
import dev.converge.replica.journal.ActorBackup;
import dev.converge.replica.journal.BackupPart;
import dev.converge.replica.journal.DatabaseAddress;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The journals of persistent actors, as parts of a backup. */
final class ActorParts {
  private ActorParts() {}

  static Map<Part, BackupPart> of(NodeSetup setup, StorageWiring storage) {
    Map<Part, BackupPart> parts = new EnumMap<>(Part.class);
    boolean isWorker = setup.region().isPresent();
    if (!isWorker) {
      parts.put(Part.ACTORS, new ActorBackup(storage.system().classicSystem()));
    }
    jdbcServer(setup.config(), isWorker)
        .ifPresent(server -> parts.put(Part.JDBC_ACTORS, new JdbcActorBackup(server)));
    return parts;
  }

  /** Returns the server of the JDBC journal, if the node has one. */
  static Optional<DatabaseAddress> jdbcServer(NodeConfig node, boolean isWorker) {
    if (isWorker) {
      return Optional.of(RegionDatabases.first(node));
    }
    NetworkConfig network = node.network();
    return network.usesJdbcJournal()
        ? Optional.of(StorageWiring.actorsServer(node, network))
        : Optional.empty();
  }

  /** Restores a JDBC journal, or says why it does not. It decides at the first page. */
  static final class JdbcRestore implements BackupPart.Pages, AutoCloseable {
    private final Optional<DatabaseAddress> server;
    private final boolean dropsActors;
    private final Consumer<String> notices;
    private boolean hasBegun;
    private JdbcActorBackup.@Nullable Restore restore;

    JdbcRestore(Optional<DatabaseAddress> server, boolean dropsActors, Consumer<String> notices) {
      this.dropsActors = dropsActors;
      this.server = server;
      this.notices = notices;
    }

    @Override
    public void add(byte[] page) throws IOException {
      if (!hasBegun) {
        hasBegun = true;
        begin();
      }
      if (restore != null) {
        restore.add(page);
      }
    }

    private void begin() throws IOException {
      if (server.isEmpty()) {
        if (!dropsActors) {
          throw new IOException(
              "the backup has persistent actors, which need a region or converge.actors.journal ="
                  + " jdbc; configure one, or pass --without-actors, and restore again");
        }
        notices.accept("The backup's persistent actors are not restored.");
        return;
      }
      try {
        RegionProvider.load("converge.actors.journal = jdbc").actorJournal(server.get());
      } catch (StartupException e) {
        throw new IOException(e.getMessage(), e);
      }
      JdbcActorBackup tables = new JdbcActorBackup(server.get());
      if (tables.isEmpty()) {
        restore = tables.new Restore();
      } else {
        notices.accept(
            "The persistent actors at "
                + server.get()
                + " keep the data that they have, because two histories cannot be mixed.");
      }
    }

    @Override
    public void close() {
      if (restore != null) {
        restore.close();
      }
    }
  }
}
