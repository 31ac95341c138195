package dev.converge.entity.internal.platform;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Loads the native library of sqlite-jdbc from a data folder, for nodes and devices. By itself the
 * driver unpacks it at each start into the temporary folder, which is often mounted {@code noexec},
 * and where a killed process leaves it. Here that folder is only the fallback. Thread-safe.
 *
 * <p>On Windows the order is reversed, because a loaded library cannot be deleted there, and so its
 * data folder could not be either.
 *
 * @param source the library in the driver's jar; null if it has none for this system
 * @param name the file name for it, which includes the version
 * @param initialize makes the driver load its library
 */
public record SqliteLoader(@Nullable Source source, String name, Callable<?> initialize) {
  /** A file in a jar. */
  public interface Source {
    /** Opens the file. */
    InputStream open() throws IOException;
  }

  private static final String PATH = "org.sqlite.lib.path";
  private static final String NAME = "org.sqlite.lib.name";

  /** True once the library is loaded; also the lock for loading it. */
  private static final AtomicBoolean IS_LOADED = new AtomicBoolean();

  /**
   * Loads the library, once per process; from elsewhere if {@code org.sqlite.lib.path} says so.
   *
   * @throws IOException if it cannot be loaded; says what to do
   */
  public void load(Path dataFolder) throws IOException {
    synchronized (IS_LOADED) {
      if (IS_LOADED.get()) {
        return;
      }
      try {
        if (source == null || System.getProperty(PATH) != null) {
          initialize.call();
        } else if (File.separatorChar != '\\' || !isLoadedByDriver()) {
          loadFrom(dataFolder.toAbsolutePath().resolve("native"));
        }
        IS_LOADED.set(true);
      } catch (Exception | LinkageError e) { // the driver's own signature
        throw new IOException(
            "cannot load the SQLite native library: "
                + e.getMessage()
                + "; put the data directory on a file system that allows execution, or set"
                + " -Dorg.sqlite.lib.path to a directory that contains the library",
            e);
      }
    }
  }

  private boolean isLoadedByDriver() {
    try {
      initialize.call();
      return true;
    } catch (Exception | LinkageError e) {
      return false; // the driver has logged the cause
    }
  }

  private void loadFrom(Path own) throws Exception {
    Path library = unpack(own, Paths.get(System.getProperty("java.io.tmpdir")).toAbsolutePath());
    System.setProperty(NAME, name);
    System.setProperty(PATH, String.valueOf(library.getParent()));
    try {
      initialize.call();
    } finally {
      System.clearProperty(NAME);
      System.clearProperty(PATH);
      if (!library.startsWith(own)) {
        remove(library); // it stays in memory
      }
    }
  }

  /**
   * Puts the library where it may run, and returns its path.
   *
   * @param own a folder for it, where it stays
   * @param temporary the second choice; there it is in a folder that nobody else can write to
   * @throws IOException if it may run in neither
   */
  public Path unpack(Path own, Path temporary) throws IOException {
    byte[] bytes = read();
    String why = "";
    try {
      Path library = write(PrivateFiles.directory(own), bytes);
      if (Files.isExecutable(library)) {
        return library;
      }
      Files.delete(library);
    } catch (IOException e) {
      why = " (" + e.getMessage() + ")"; // such as a full disk, on which data must stay readable
    }
    Path library = write(Files.createTempDirectory(temporary, "converge"), bytes);
    if (Files.isExecutable(library)) {
      return library;
    }
    remove(library);
    throw new IOException("cannot execute files in " + own + why + " or in " + temporary);
  }

  private byte[] read() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (InputStream in = Objects.requireNonNull(source).open()) {
      byte[] buffer = new byte[65_536];
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        bytes.write(buffer, 0, n);
      }
    }
    return bytes.toByteArray();
  }

  private Path write(Path folder, byte[] bytes) throws IOException {
    Path library = folder.resolve(name);
    // A copy that a power loss has truncated would crash the JVM.
    if (!Files.exists(library) || !Arrays.equals(Files.readAllBytes(library), bytes)) {
      Path part = Files.createTempFile(folder, name, ".new");
      try {
        Files.move(Files.write(part, bytes), library, StandardCopyOption.ATOMIC_MOVE);
      } finally {
        Files.deleteIfExists(part);
      }
    }
    if (!Files.isExecutable(library) && !library.toFile().setExecutable(true)) {
      throw new IOException("cannot make " + library + " executable");
    }
    return library;
  }

  /** Deletes a temporary copy and its folder, unless the system keeps a loaded library locked. */
  private static void remove(Path library) {
    File file = library.toFile();
    boolean unused = file.delete() && Objects.requireNonNull(file.getParentFile()).delete();
  }
}
