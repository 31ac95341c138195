package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.transfer.Endpoint;
import dev.converge.node.cli.transfer.Exporter;
import dev.converge.node.cli.transfer.FileFormat;
import java.io.BufferedWriter;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command that exports the states of a type. */
@Command(
    name = "export",
    description = {
      "Export the states of a type as JSON Lines or CSV.",
      "The export is not a snapshot: each entity is read at one node when its turn comes. It has"
          + " no history; use converge backup for that.",
      "Entities that the node cannot read are reported, and the exit code is 1."
    },
    mixinStandardHelpOptions = true)
final class ExportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private TransferOptions transfer = new TransferOptions();

  @Option(
      names = {"--out", "--output"},
      paramLabel = "FILE",
      description = "File to create. It must not exist. Default: standard output.")
  private @Nullable Path out;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "jsonl or csv. Default: csv if --out ends with .csv, otherwise jsonl.")
  private @Nullable FileFormat format;

  @Option(
      names = "--prefix",
      paramLabel = "PREFIX",
      description = "Export only the entities whose id starts with this prefix.")
  private String prefix = "";

  @Option(
      names = "--bom",
      description = "Start CSV with a byte order mark, so that Excel reads it as UTF-8.")
  private boolean hasBom;

  @Mixin private Addresses addresses = new Addresses();

  @Override
  public Integer call() throws CommandFailedException {
    if (hasBom && chosenFormat() != FileFormat.CSV) {
      throw new ParameterException(spec.commandLine(), "--bom requires --format csv");
    }
    if (out != null && Files.exists(out)) {
      throw new CommandFailedException(out + " already exists; choose another file name.");
    }
    String action = "Cannot export to " + (out == null ? "standard output" : out.toString());
    return transfer.run(spec.commandLine(), addresses, action, this::export);
  }

  private FileFormat chosenFormat() {
    if (format != null) {
      return format;
    }
    return out == null ? FileFormat.JSONL : FileFormat.ofName(out).orElse(FileFormat.JSONL);
  }

  private boolean export(Endpoint endpoint) throws IOException {
    Exporter exporter = new Exporter(endpoint, prefix);
    if (out != null) {
      writeFile(exporter, out);
      return exporter.report();
    }
    // Unlike a PrintWriter, this fails at once on a full disk or a closed pipe.
    Writer writer =
        new BufferedWriter(new OutputStreamWriter(new FileOutputStream(FileDescriptor.out), UTF_8));
    try {
      exporter.writeTo(writer, chosenFormat(), hasBom);
      writer.flush();
    } catch (IOException e) {
      // A reader such as head has all that it wants.
      if ("Broken pipe".equals(e.getMessage())) {
        return true;
      }
      throw e;
    }
    return exporter.report();
  }

  /** Gives the file its name only when it is complete. */
  private void writeFile(Exporter exporter, Path file) throws IOException {
    Path part = Path.of(file + ".part");
    try {
      try (Writer writer = Files.newBufferedWriter(PrivateFiles.file(part), UTF_8)) {
        exporter.writeTo(writer, chosenFormat(), hasBom);
      }
      DurableFiles.publish(part, file);
    } finally {
      Files.deleteIfExists(part);
    }
  }
}
