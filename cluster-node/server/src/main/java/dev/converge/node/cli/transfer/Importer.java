package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.Terminal.number;

import dev.converge.node.cli.transfer.ProgressFile.Progress;
import dev.converge.node.cli.transfer.format.FormatException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Imports a file: checks it, decides where to start, and reports the result. */
public final class Importer {
  /** The default time for which entities remember idempotency keys. */
  private static final Duration KEY_LIFETIME = Duration.ofDays(30);

  private final Endpoint endpoint;
  private final Terminal terminal;
  private final ImportOptions options;
  private final InputFile file;
  private final TargetType type;
  private final Survey survey;
  private final ProgressFile progressFile;
  private final RejectsFile rejects;

  private Importer(
      Endpoint endpoint, InputFile file, TargetType type, RowSource source, ImportOptions options)
      throws IOException {
    Path path = file.path();
    this.endpoint = endpoint;
    this.terminal = endpoint.terminal();
    this.options = options;
    this.type = type;
    this.file = file;
    this.survey = Survey.of(source, type, options, terminal);
    this.progressFile = new ProgressFile(orBeside(options.progress, path, ".progress"));
    this.rejects =
        new RejectsFile(orBeside(options.rejects, path, ".rejected" + source.extension()), source);
  }

  private static Path orBeside(@Nullable Path given, Path input, String suffix) {
    return given == null ? Path.of(input + suffix) : given;
  }

  /**
   * Imports a file, or only checks it in a dry run.
   *
   * @return whether no row was rejected
   * @throws TransferException if the import cannot start or continue
   */
  public static boolean run(Endpoint endpoint, Path path, ImportOptions options)
      throws IOException {
    Consumer<String> notices = endpoint.terminal()::notice;
    TargetType type = new TargetType(endpoint.type(), endpoint.description(), options.command);
    InputFile file = InputFile.of(path, options.encoding);
    try (RowSource source = RowSource.of(file, options, type, notices)) {
      Importer importer = new Importer(endpoint, file, type, source, options);
      importer.requireUniqueIds();
      importer.announceSideEffects();
      return options.dryRun ? importer.preview() : importer.write();
    } catch (FormatException e) {
      throw new TransferException(String.valueOf(e.getMessage()), e);
    }
  }

  private void requireUniqueIds() {
    if (survey.repeated().rows() > 0) {
      survey.repeated().examples().forEach(terminal::notice);
      throw new TransferException(
          ("Nothing was written, because rows of " + file.path() + " would overwrite earlier rows")
              + (" with the same id: " + number(survey.repeated().rows()) + ". To keep all rows,")
              + " choose a column with unique values with --id, or pass --generate-ids. To apply"
              + " them in order, pass --last-row-wins.");
    }
  }

  private void announceSideEffects() {
    if (endpoint.description().path("hooks").asInt() > 0) {
      terminal.notice(
          "The type '" + type.name() + "' has hooks, which will run for the imported events.");
    }
    if (endpoint.description().path("timers").asInt() > 0) {
      terminal.notice(
          "The type '" + type.name() + "' has timers. Those that are overdue will fire at once.");
    }
  }

  private boolean preview() {
    survey.commands().forEach(terminal::result);
    survey.problems().forEach(problem -> terminal.notice("Invalid row on " + problem));
    terminal.result(
        ("Dry run; nothing was written. Valid rows: " + number(survey.rows() - survey.invalid()))
            + (", invalid: " + number(survey.invalid()) + "."));
    return survey.invalid() == 0;
  }

  private boolean write() throws IOException {
    if (survey.rows() > 0 && survey.invalid() == survey.rows()) {
      throw new TransferException(
          "No row of " + file.path() + " is valid; the first is on " + survey.problems().get(0));
    }
    Progress earlier = progressFile.read();
    if (earlier != null && earlier.isFinished() && survey.isAllStates()) {
      earlier = null; // the entities may have changed since
    }
    Progress progress = start(earlier);
    BatchSender sender = new BatchSender(endpoint, options.majority, progress.context());
    awaitEarlierRun(sender);
    boolean isDone = progress.isFinished();
    if (isDone) {
      terminal.notice(
          (file.path() + " is already imported. To send it again, delete " + progressFile.path())
              + ".");
    } else {
      progress = send(sender, progress, progress.equals(earlier));
    }
    // It remains as a guard against importing the corrected file, and so most rows, again.
    if (progress.rejected() > 0 && !progress.context().isEmpty()) {
      progressFile.write(progress);
    } else {
      progressFile.delete();
    }
    long accepted = Math.max(0, survey.rows() - progress.rejected());
    report(
        accepted,
        progress.rejected(),
        isDone ? new RowCounts(0, 0, 0, accepted) : progress.counts());
    return progress.rejected() == 0;
  }

  private void report(long accepted, long rejected, RowCounts counts) {
    terminal.result(
        "Imported rows: %s, rejected: %s."
            .formatted(number(accepted - counts.skipped()), number(rejected)));
    terminal.result(
        "Created: %s, changed: %s, unchanged: %s, skipped: %s."
            .formatted(
                number(counts.created()),
                number(counts.changed()),
                number(counts.unchanged()),
                number(counts.skipped())));
    if (accepted > counts.total()) {
      terminal.notice(
          ("Rows with an unknown effect: " + number(accepted - counts.total()) + ". They were")
              + " applied before a retry or an interruption.");
    }
    if (counts.skipped() > 0) {
      terminal.notice(
          "An earlier import of the same rows has applied the skipped ones, so this one did not."
              + " To apply all rows again, pass a new --label.");
    }
    if (rejected > 0) {
      terminal.notice(
          ("The rejected rows are in " + rejects.path() + ", with line and reason.")
              + " Correct them there, and import that file.");
    }
  }

  /** Returns whether importing the rows a second time leaves the same states. */
  private boolean isRepeatable() {
    return type.isRepeatable() || survey.isAllStates();
  }

  /** Returns the progress to continue from. */
  private Progress start(@Nullable Progress earlier) throws IOException {
    if (earlier != null && earlier.fingerprint().equals(survey.fingerprint())) {
      if (!earlier.isFinished()) {
        requireLiveKeys();
        rejects.truncate(earlier.rejectsBytes());
        terminal.notice("Resuming the import after batch " + number(earlier.batches()) + ".");
      }
      return earlier;
    }
    if (earlier != null && !earlier.isFinished() && !progressFile.hasStandardReading()) {
      throw new TransferException(
          (progressFile.path() + " records an interrupted import of an earlier release, with other")
              + " rows or options. If it used --read-as 0.4.0, the rows may now get other ids, so"
              + " finish it with converge import of 0.7.0. Otherwise restore the rows and options,"
              + " or delete that file to import all rows as new.");
    }
    if (earlier != null && !isRepeatable()) {
      throw changed(earlier);
    }
    if (earlier != null) {
      terminal.notice("The rows or options differ from the last import; importing all rows.");
    }
    rejects.reset(file.path());
    Progress first = new Progress(survey.fingerprint(), 0, 0, 0, "", false, RowCounts.NONE);
    progressFile.write(first);
    return first;
  }

  private TransferException changed(Progress earlier) {
    String remedy =
        earlier.isFinished()
            ? "Import the corrected " + rejects.path() + " instead"
            : "Restore them to resume it";
    return new TransferException(
        ("The rows of " + file.path() + " or the options differ from an earlier import, whose rows")
            + (" would be applied twice. " + remedy + ", or delete " + progressFile.path())
            + " to import the whole file as new.");
  }

  private void requireLiveKeys() throws IOException {
    if (!isRepeatable() && progressFile.age().compareTo(KEY_LIFETIME) > 0) {
      throw new TransferException(
          ("The import stopped more than " + KEY_LIFETIME.toDays() + " days ago, so the keys of")
              + " its last batch have expired, and that batch may be applied twice. To resume"
              + (" anyway, run: touch " + progressFile.path()));
    }
  }

  private void awaitEarlierRun(BatchSender sender) throws IOException {
    try {
      sender.awaitEarlierRun();
    } catch (TransferException e) {
      throw new TransferException(
          ("Cannot confirm that the node has the rows imported so far. " + e.getMessage())
              + (" If this is another cluster, delete " + progressFile.path())
              + " to start from the first row.",
          e);
    }
  }

  private Progress send(BatchSender sender, Progress from, boolean isResumed) throws IOException {
    try {
      return new ImportRun(
              endpoint, file, survey, type, sender, progressFile, rejects, from, isResumed)
          .run(options.batchSize);
    } catch (TransferException e) {
      throw new TransferException(
          e.getMessage() + " The import is incomplete; repeat the command to resume it.", e);
    }
  }
}
