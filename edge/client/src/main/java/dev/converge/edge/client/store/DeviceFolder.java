package dev.converge.edge.client.store;

import java.io.File;

/** The files of a device within its folder, which may hold others of the application too. */
public final class DeviceFolder {
  /** The name of the database. Its log and damaged copies have names that begin with it. */
  public static final String DATABASE = "edge.db";

  private DeviceFolder() {}

  /**
   * Deletes the files of a device that is closed.
   *
   * @throws StoreException if one cannot be deleted
   */
  public static void wipe(File folder) {
    // The database names the owner, so it outlasts the other data. The key goes last, as what
    // remains after a crash could not be opened without it.
    delete(new File(folder, "telemetry"));
    deleteAll(folder, DATABASE + ".");
    delete(new File(folder, DATABASE));
    deleteAll(folder, DATABASE + "-");
    deleteAll(folder, "edge.key");
    DurableFiles.syncName(new File(folder, DATABASE).toPath());
  }

  private static void deleteAll(File folder, String prefix) {
    File[] files = folder.listFiles((parent, name) -> name.startsWith(prefix));
    for (File file : files == null ? new File[0] : files) {
      delete(file);
    }
  }

  private static void delete(File file) {
    deleteAll(file, "");
    if (!file.delete() && file.exists()) {
      throw new StoreException(
          "cannot delete " + file + "; delete it to complete the sign-out", null);
    }
  }
}
