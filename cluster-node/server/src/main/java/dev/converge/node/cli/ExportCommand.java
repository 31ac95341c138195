package dev.converge.node.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.transfer.Endpoint;
import dev.converge.node.cli.transfer.Exporter;
import dev.converge.node.cli.transfer.FileFormat;
import dev.converge.node.cli.transfer.PlainCells;
import dev.converge.node.cli.transfer.format.DecimalMark;
import java.io.BufferedWriter;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command that exports the states of a type. */
@Command(
    name = "export",
    description = {
      "Export the states of a type as JSON Lines or CSV.",
      "The export is not a snapshot: each entity is read at one node when its turn comes. It has"
          + " no history; use converge backup for that.",
      "INDEX and its options select and sort the entities as in 'converge find'.",
      "Entities that the node cannot read are reported, and the exit code is 1."
    },
    mixinStandardHelpOptions = true)
final class ExportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private TransferOptions transfer = new TransferOptions();

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "INDEX",
      description = "Name of the index that selects and sorts the entities.")
  private @Nullable String index;

  @Parameters(
      index = "2..*",
      paramLabel = "VALUE",
      description =
          "Value of a leading field; '\"10115\"' is a string of digits. Put -- before"
              + " a value that starts with a dash.")
  private List<String> values = new ArrayList<>();

  @Mixin private FindOptions find = new FindOptions();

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

  @Option(
      names = "--plain",
      description =
          "Write CSV for the user of a spreadsheet, with a byte order mark, plain headers,"
              + " dates and amounts. It"
              + " loses types, so it is not meant for an import.")
  private boolean isPlain;

  @Option(
      names = "--columns",
      paramLabel = "FIELD",
      split = ",",
      description = "Write --plain with these columns, such as id,total,address.city.")
  private List<String> columns = new ArrayList<>();

  @Option(
      names = "--decimal",
      paramLabel = "MARK",
      description =
          "Decimal mark of --plain: point (default), or comma with semicolons between the cells.")
  private @Nullable DecimalMark decimal;

  @Option(
      names = "--time-zone",
      paramLabel = "ZONE",
      description = "Zone in which --plain shows times, such as Europe/Berlin. Default: UTC.")
  private @Nullable ZoneId timeZone;

  @Mixin private Addresses addresses = new Addresses();

  @Override
  public Integer call() throws CommandFailedException {
    isPlain |= !columns.isEmpty();
    if (hasBom && chosenFormat() != FileFormat.CSV) {
      throw invalid("--bom requires --format csv");
    }
    if (isPlain && chosenFormat() != FileFormat.CSV) {
      throw invalid("--plain and --columns write CSV; use --format csv, or a file named *.csv");
    }
    if (!isPlain && (decimal != null || timeZone != null)) {
      throw invalid("--decimal and --time-zone require --plain or --columns");
    }
    if (find.needsIndex() && index == null) {
      throw invalid("Specify the INDEX that selects and sorts; 'converge find TYPE' lists them");
    }
    String query = find.addTo(new RequestPath(""), index, values, this::invalid).text();
    Optional<Exporter.ByIndex> selection =
        index != null
            ? Optional.of(new Exporter.ByIndex(query, find.hint(values)))
            : Optional.empty();
    if (out != null && Files.exists(out)) {
      throw new CommandFailedException(out + " already exists; choose another file name.");
    }
    String action = "Cannot export to " + (out == null ? "standard output" : out.toString());
    return transfer.run(
        spec.commandLine(), addresses, action, endpoint -> export(endpoint, selection));
  }

  private ParameterException invalid(String message) {
    return new ParameterException(spec.commandLine(), message);
  }

  private FileFormat chosenFormat() {
    if (format != null) {
      return format;
    }
    return Optional.ofNullable(out)
        .flatMap(FileFormat::ofName)
        .orElse(isPlain ? FileFormat.CSV : FileFormat.JSONL);
  }

  private void write(Exporter exporter, Writer writer) throws IOException {
    if (isPlain) {
      exporter.writePlain(
          writer,
          columns,
          new PlainCells(
              Objects.requireNonNullElse(decimal, DecimalMark.POINT),
              Objects.requireNonNullElse(timeZone, ZoneOffset.UTC)));
    } else {
      exporter.writeTo(writer, chosenFormat(), hasBom);
    }
  }

  private boolean export(Endpoint endpoint, Optional<Exporter.ByIndex> selection)
      throws IOException {
    Exporter exporter = new Exporter(endpoint, prefix, selection);
    if (out != null) {
      writeFile(exporter, out);
      return exporter.report();
    }
    // Unlike a PrintWriter, this fails at once on a full disk or a closed pipe.
    Writer writer =
        new BufferedWriter(new OutputStreamWriter(new FileOutputStream(FileDescriptor.out), UTF_8));
    try {
      write(exporter, writer);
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
        write(exporter, writer);
      }
      DurableFiles.publish(part, file);
    } finally {
      Files.deleteIfExists(part);
    }
  }
}
