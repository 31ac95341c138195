package dev.converge.replica.lifecycle;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.DatabaseFile;
import dev.converge.replica.journal.FormerIncarnationName;
import dev.converge.replica.journal.FormerSchemas;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.JournalGroup;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The location of a replica's databases: the current one and those of former incarnations. All
 * methods throw a {@link JournalException} on failure.
 */
interface DatabaseLocation {
  /** Returns the current database. */
  DatabaseAddress present();

  /** Returns the location as shown in error messages. */
  String shown();

  /** Returns the databases of former incarnations, oldest first. */
  List<DatabaseAddress> attics();

  /** Moves the current database, which must be closed, to the former ones, atomically. */
  void moveUp(ReplicaId former);

  /**
   * Removes a closed former database from the list, without deleting its data. Deletes those that
   * were removed before.
   *
   * @return what an operator may delete
   */
  String done(ReplicaId former);

  /** Returns the database of the next incarnation, which opening creates. */
  DatabaseAddress next();

  /** Deletes the next database, which must be closed, if it exists. */
  void dropNext();

  /** Works like {@link #moveUp}, and makes the closed next database the current one. */
  void promoteNext(ReplicaId former);

  /** Moves the closed next database to the former ones, atomically and durably. */
  void moveNextUp(ReplicaId former);

  /** Undoes {@link #moveNextUp}, if that was done. */
  void dropAttic(ReplicaId former);

  /** Completes a {@link #promoteNext} that a crash has interrupted. */
  default void finishPromotion() {}

  /**
   * A database file in a directory. Each former incarnation has a subdirectory of {@code attic}.
   */
  record Folder(Path folder, boolean flushed) implements DatabaseLocation {
    private static final String NAME = "journal";
    private static final String DONE = "done-" + NAME;

    /** The name of a next database that is complete. */
    private static final String READY = "ready-" + NAME;

    @Override
    public DatabaseAddress present() {
      return in(folder);
    }

    private DatabaseFile file(Path directory, String name) {
      return new DatabaseFile(directory, name);
    }

    private DatabaseAddress in(Path directory) {
      return file(directory, NAME).address(flushed);
    }

    @Override
    public String shown() {
      return "the database in " + folder;
    }

    private Path attic() {
      return folder.resolve("attic");
    }

    private Path place(ReplicaId former) {
      return attic().resolve(Long.toString(former.incarnation()));
    }

    @Override
    public List<DatabaseAddress> attics() {
      List<DatabaseAddress> found = new ArrayList<>();
      for (Path directory : folders()) {
        if (file(directory, NAME).exists()) {
          found.add(in(directory));
        }
      }
      return found;
    }

    private List<Path> folders() {
      if (!Files.isDirectory(attic())) {
        return List.of();
      }
      try (Stream<Path> found = Files.list(attic())) {
        return found
            .filter(directory -> number(directory).isPresent())
            .sorted(Comparator.comparingLong(directory -> number(directory).orElseThrow()))
            .toList();
      } catch (IOException e) {
        throw new JournalException("cannot read the directory " + attic() + ": " + e, e);
      }
    }

    private static OptionalLong number(Path directory) {
      return FormerIncarnationName.incarnation(directory.getFileName().toString());
    }

    @Override
    public void moveUp(ReplicaId former) {
      moveUp(folder, former);
    }

    @Override
    public void moveNextUp(ReplicaId former) {
      moveUp(nextFolder(), former);
    }

    @Override
    public void dropAttic(ReplicaId former) {
      if (Files.isDirectory(place(former))) {
        deleteFiles(place(former), NAME);
      }
    }

    private void moveUp(Path source, ReplicaId former) {
      Path directory = place(former);
      try {
        PrivateFiles.directory(directory);
        file(source, NAME).moveTo(file(directory, NAME));
      } catch (IOException e) {
        throw new JournalException(
            "cannot move the database of "
                + former
                + " from "
                + source
                + " to "
                + directory
                + "; move it manually, then start the node: "
                + e,
            e);
      }
    }

    @Override
    public String done(ReplicaId former) {
      Path directory = place(former);
      try {
        file(directory, NAME).moveTo(file(directory, DONE));
        for (Path other : folders()) {
          if (!other.equals(directory) && !file(other, NAME).exists()) {
            deleteFiles(other, DONE);
          }
        }
        return directory.toString();
      } catch (IOException e) {
        throw new JournalException("cannot rename the database in " + directory + ": " + e, e);
      }
    }

    private Path nextFolder() {
      return folder.resolve("next-journal");
    }

    @Override
    public DatabaseAddress next() {
      return in(nextFolder());
    }

    @Override
    public void dropNext() {
      if (Files.isDirectory(nextFolder())) {
        deleteFiles(nextFolder(), "");
      }
    }

    /** Deletes the files with a prefix, and the directory unless it has others. */
    private static void deleteFiles(Path directory, String prefix) {
      try {
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, prefix + "*")) {
          for (Path file : files) {
            Files.delete(file);
          }
        }
        Files.delete(directory);
      } catch (DirectoryNotEmptyException e) {
        // An operator has put something there.
      } catch (IOException e) {
        throw new JournalException(
            "cannot delete the unused database in " + directory + "; delete it manually: " + e, e);
      }
    }

    @Override
    public void promoteNext(ReplicaId former) {
      moveNext(NAME, file(nextFolder(), READY));
      moveUp(former);
      finishPromotion();
    }

    @Override
    public void finishPromotion() {
      if (file(nextFolder(), READY).exists() && !file(folder, NAME).exists()) {
        moveNext(READY, file(folder, NAME));
      }
    }

    private void moveNext(String name, DatabaseFile target) {
      try {
        file(nextFolder(), name).moveTo(target);
      } catch (IOException e) {
        throw new JournalException("cannot move the database in " + nextFolder() + ": " + e, e);
      }
    }
  }

  /**
   * Tables in a PostgreSQL database. Those of former incarnations are in separate schemas. A file
   * that is given by its address has no former databases.
   */
  record Server(DatabaseAddress present, FormerSchemas attic) implements DatabaseLocation {
    Server(DatabaseAddress present, JournalGroup group) {
      this(present, new FormerSchemas(present, group));
    }

    @Override
    public String shown() {
      return "the database at " + present;
    }

    @Override
    public List<DatabaseAddress> attics() {
      return present.dialect().isFile() ? List.of() : attic.list();
    }

    @Override
    public void moveUp(ReplicaId former) {
      if (present.dialect().isFile()) {
        throw new JournalException(
            former
                + " has ended and its database must be moved aside; open it by its directory"
                + " instead of an address",
            null);
      }
      attic.move(former);
    }

    @Override
    public String done(ReplicaId former) {
      return "schema " + attic.done(former);
    }

    @Override
    public DatabaseAddress next() {
      if (present.dialect().isFile()) {
        throw new JournalException(
            "cannot create a database beside "
                + present
                + "; open it by its directory instead of an address",
            null);
      }
      return attic.next();
    }

    @Override
    public void dropNext() {
      if (!present.dialect().isFile()) {
        attic.dropNext();
      }
    }

    @Override
    public void promoteNext(ReplicaId former) {
      attic.promoteNext(former);
    }

    @Override
    public void moveNextUp(ReplicaId former) {
      attic.moveNext(former);
    }

    @Override
    public void dropAttic(ReplicaId former) {
      if (!present.dialect().isFile()) {
        attic.dropMoved(former);
      }
    }
  }
}
