package dev.converge.edge.client.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.edge.client.store.StoreException;
import dev.converge.entity.internal.platform.DurableFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files of a device within its folder, which may hold others of the application too. */
public final class DeviceFolder {
  /** The name of the database. */
  public static final String DATABASE = "edge.db";

  private static final String TELEMETRY =
      "(\\d{16,}\\.segment|open\\.log|snapshot|delivered|key-check|deleted(\\.1)?\\.jsonl)"
          + "(\\.[0-9a-f-]{36}\\.damaged|\\.part)*";

  private static final Pattern SEGMENT = Pattern.compile("(\\d{16})\\.segment");
  private static final Pattern DELIVERED = Pattern.compile("\"sequence\":(\\d{1,18})");

  private DeviceFolder() {}

  /** Returns whether the telemetry log has readings that are not known to be delivered. */
  public static boolean hasUndeliveredReadings(File folder) {
    File telemetry = new File(folder, "telemetry");
    // First, because readings move from here to a segment.
    if (new File(telemetry, "open.log").length() > 0) {
      return true;
    }
    long delivered = delivered(new File(telemetry, "delivered"));
    String[] names = telemetry.list();
    return names != null
        && Arrays.stream(names)
            .map(SEGMENT::matcher)
            .anyMatch(name -> name.matches() && Long.parseLong(name.group(1)) > delivered);
  }

  private static long delivered(File file) {
    try {
      Matcher mark = DELIVERED.matcher(new String(Files.readAllBytes(file.toPath()), UTF_8));
      return mark.find() ? Long.parseLong(mark.group(1)) : 0;
    } catch (IOException e) {
      return 0; // the file does not exist until the first delivery
    }
  }

  /**
   * Deletes the files of a device that is closed, and no others. Follows no symbolic link.
   *
   * @throws StoreException if one cannot be deleted
   */
  public static void wipe(File folder) {
    // The database names the owner, so it outlasts the other data. The key goes last, as what
    // remains after a crash could not be opened without it.
    File telemetry = new File(folder, "telemetry");
    if (!Files.isSymbolicLink(telemetry.toPath())) {
      deleteAll(telemetry, TELEMETRY);
      var unused = telemetry.isDirectory() && telemetry.delete(); // only if it is empty now
    }
    wipeAttachments(new File(folder, FileStore.DIRECTORY));
    deleteAll(folder, "edge\\.db\\.damaged-\\d+(-wal|-shm|-journal)?");
    deleteAll(folder, "edge\\.db");
    deleteAll(folder, "edge\\.db-(wal|shm|journal)");
    deleteAll(folder, "edge\\.key(\\.part)?");
    try {
      DurableFiles.syncName(new File(folder, DATABASE).toPath());
    } catch (NoSuchFileException neverCreated) {
      // There was nothing to delete.
    } catch (IOException e) {
      throw new StoreException("the deletion of the files in " + folder + " is not durable", e);
    }
  }

  private static void wipeAttachments(File root) {
    File[] directories = root.listFiles((parent, name) -> name.matches(FileStore.ENTITY_DIRECTORY));
    if (directories == null || Files.isSymbolicLink(root.toPath())) {
      return;
    }
    for (File directory : directories) {
      if (!Files.isSymbolicLink(directory.toPath())) {
        deleteAll(directory, FileStore.FILES);
        var unused = directory.isDirectory() && directory.delete(); // only if it is empty now
      }
    }
    var unused = root.delete();
  }

  private static void deleteAll(File folder, String names) {
    File[] files = folder.listFiles((parent, name) -> name.matches(names));
    for (File file : files == null ? new File[0] : files) {
      if (!file.delete() && file.exists()) {
        throw new StoreException(
            "cannot delete " + file + "; delete it to complete the sign-out", null);
      }
    }
  }
}
