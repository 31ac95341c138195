package dev.converge.node.cli.transfer;

import dev.converge.node.cli.transfer.BatchSender.Failure;
import dev.converge.node.cli.transfer.ProgressFile.Progress;
import java.io.IOException;
import java.util.List;

/** Sends the steps that remain after some progress, and records each completed batch. */
final class ImportRun {
  private final InputFile file;
  private final Survey survey;
  private final BatchSender sender;
  private final ProgressFile progressFile;
  private final RejectsFile rejects;
  private final Terminal terminal;
  private Progress progress;
  private long batches;
  private long steps;

  ImportRun(
      InputFile file,
      Survey survey,
      BatchSender sender,
      ProgressFile progressFile,
      RejectsFile rejects,
      Terminal terminal,
      Progress progress) {
    this.file = file;
    this.survey = survey;
    this.sender = sender;
    this.progressFile = progressFile;
    this.rejects = rejects;
    this.terminal = terminal;
    this.progress = progress;
  }

  /** Returns the progress after the last batch. */
  Progress run(RowSource source, TargetType type, int batchSize) throws IOException {
    Batcher batcher = new Batcher(batchSize);
    Step.readAll(
        source,
        type,
        step -> {
          batcher.add(step);
          while (batcher.isFull()) {
            complete(batcher.take());
          }
        });
    while (!batcher.isEmpty()) {
      complete(batcher.take());
    }
    return new Progress(
        progress.fingerprint(),
        progress.batches(),
        progress.rejected(),
        progress.rejectsBytes(),
        progress.context(),
        true);
  }

  private void complete(List<Step> batch) throws IOException {
    file.requireUnchanged();
    batches++;
    steps += batch.size();
    if (batches > progress.batches()) {
      save(sender.send(batch));
    }
    terminal.bar(Math.min(1, (double) steps / survey.steps()), survey.rows());
  }

  private void save(List<Failure> failures) {
    StringBuilder rows = new StringBuilder();
    long rejected = progress.rejected();
    for (Failure failure : failures) {
      Origin origin = failure.step().origin();
      if (origin.reject()) {
        rows.append(rejects.source().rejection(origin, failure.reason()));
        rejected++;
      }
    }
    long length = rows.isEmpty() ? progress.rejectsBytes() : rejects.append(rows.toString());
    progress =
        new Progress(survey.fingerprint(), batches, rejected, length, sender.context(), false);
    progressFile.write(progress);
  }
}
