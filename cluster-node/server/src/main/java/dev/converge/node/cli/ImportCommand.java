package dev.converge.node.cli;

import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.transfer.ImportOptions;
import dev.converge.node.cli.transfer.Importer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command that imports rows into entities. */
@Command(
    name = "import",
    description = {
      "Import entities from a CSV, Excel or JSON file.",
      "JSON may be JSON Lines, an array, a dump of CouchDB or the output of mongoexport.",
      "The whole file is checked before the first write. Repeat an interrupted command to resume"
          + " it; each row is applied once. Importing the same rows again within 30 days has no"
          + " effect unless --label differs, except that exported states and deleted documents are"
          + " restored.",
      "The summary counts created, changed, unchanged, skipped and rejected rows. Rejected rows are written to a file with line and reason, and the exit code is 1."
    },
    mixinStandardHelpOptions = true)
final class ImportCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Mixin private TransferOptions transfer = new TransferOptions();

  @Parameters(
      index = "1",
      paramLabel = "FILE",
      description = "File to import. CSV and JSON may be gzipped.")
  private Path file = Path.of("");

  @Mixin private ImportOptions options = new ImportOptions();

  @Mixin private Addresses addresses = new Addresses();

  @Override
  public Integer call() throws CommandFailedException {
    Optional<String> mistake = options.mistake();
    if (mistake.isPresent()) {
      throw new ParameterException(spec.commandLine(), mistake.get());
    }
    return transfer.run(
        spec.commandLine(),
        addresses,
        "Cannot import " + file,
        endpoint -> Importer.run(endpoint, file, options));
  }
}
