package dev.converge.node.cli;

import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.backup.BackupException;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Downloads a backup from a running node, or verifies a backup file. */
@Command(
    name = "backup",
    description = {
      "Back up a running node, or verify a backup file.",
      "The file contains the entities with their history, the store, attachments and cold"
          + " telemetry. Every node holds a full replica, so one node's backup can restore the"
          + " cluster with converge restore-from. It also contains that node's persistent actors,"
          + " which are not replicated. Only its owner can read it.",
      "The node first catches up with its reachable peers, for up to 30 s. Among three or more"
          + " nodes, the backup fails without a majority.",
      "Journal archives, configuration, certificates, tokens and plugins are not included. Copy"
          + " them separately."
    },
    mixinStandardHelpOptions = true)
final class BackupCommand implements Callable<Integer> {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--out",
      paramLabel = "FILE",
      description = "Backup file to create. It must not exist.")
  private @Nullable Path out;

  @Option(
      names = "--possibly-incomplete",
      description =
          "Take only what this node has, although it may lack acknowledged writes and attachments."
              + " For a node that cannot reach the others.")
  private boolean possiblyIncomplete;

  /** States the default, as scheduled jobs do. */
  @Option(names = "--complete", hidden = true)
  private boolean complete;

  @Option(
      names = "--check",
      paramLabel = "FILE",
      description = "Verify the integrity of this backup file instead of creating one.")
  private @Nullable Path check;

  @Mixin private Addresses addresses = new Addresses();

  @Override
  public Integer call() throws CommandFailedException {
    if ((out == null) == (check == null)) {
      throw new ParameterException(
          spec.commandLine(),
          "Specify either --out FILE to create a backup or --check FILE to verify one.");
    }
    if (check != null) {
      say("Backup is intact: " + contents(check).shown() + ".");
    } else if (out != null) {
      get(addresses.one(), out);
    }
    return 0;
  }

  private void say(String line) {
    PrintWriter writer = spec.commandLine().getOut();
    writer.println(line);
    writer.flush();
  }

  /** Reads a whole backup file and returns its summary. */
  static BackupContents contents(Path file) throws CommandFailedException {
    try {
      return BackupContents.check(file);
    } catch (BackupException e) {
      throw new CommandFailedException(file + " cannot be used: " + e.getMessage() + ".");
    } catch (NoSuchFileException e) {
      throw new CommandFailedException("Backup file " + file + " not found.");
    } catch (IOException e) {
      throw new CommandFailedException("Cannot read " + file + ": " + e.getMessage());
    }
  }

  private void get(URI node, Path file) throws CommandFailedException {
    if (Files.exists(file)) {
      throw new CommandFailedException(file + " already exists; choose another file name.");
    }
    // The file gets its final name only once it is intact.
    Path part = file.resolveSibling(file.getFileName() + ".part");
    BackupContents contents;
    try (OutputStream copy = Files.newOutputStream(PrivateFiles.file(part))) {
      contents = get(node, copy);
    } catch (NoSuchFileException e) {
      throw new CommandFailedException("Cannot create " + file + ": its directory does not exist.");
    } catch (IOException | UncheckedIOException e) {
      delete(part);
      throw new CommandFailedException("Cannot write " + part + ": " + reason(e));
    } catch (CommandFailedException e) {
      delete(part);
      throw e;
    }
    try {
      DurableFiles.publish(part, file);
    } catch (IOException e) {
      throw new CommandFailedException(
          ("The backup is complete, but could not be stored safely as " + file + ": " + e)
              + (". Check the disk, delete that file or " + part + ", and repeat the backup."));
    }
    say(file + " contains " + contents.shown() + ".");
  }

  private static String reason(Exception e) {
    Throwable cause = e instanceof UncheckedIOException && e.getCause() != null ? e.getCause() : e;
    return String.valueOf(cause.getMessage());
  }

  private static void delete(Path part) {
    try {
      Files.deleteIfExists(part);
    } catch (IOException e) {
      // The suffix marks the leftover file as incomplete.
    }
  }

  /** Verifies the backup while writing it, so that the summary describes the bytes in the file. */
  private BackupContents get(URI node, OutputStream copy) throws CommandFailedException {
    String path = "/v1/backup?complete=" + (complete || !possiblyIncomplete);
    InputStream body;
    try {
      body = addresses.client(LIMIT).download(node, path);
    } catch (IOException e) {
      throw new CommandFailedException(node + " " + e.getMessage());
    }
    try {
      return BackupContents.check(new Copied(body, copy));
    } catch (BackupException e) {
      throw new CommandFailedException("Backup of " + node + " failed: " + e.getMessage() + ".");
    } catch (IOException e) {
      throw new CommandFailedException(
          "Backup of " + node + " failed: the transfer was interrupted: " + e.getMessage());
    }
  }

  /** A stream that also writes what it reads. A write failure is not the node's fault. */
  private static final class Copied extends FilterInputStream {
    private final OutputStream copy;

    Copied(InputStream from, OutputStream copy) {
      super(from);
      this.copy = copy;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xFF;
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
      int count = super.read(bytes, from, length);
      if (count > 0) {
        try {
          copy.write(bytes, from, count);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
      return count;
    }
  }
}
