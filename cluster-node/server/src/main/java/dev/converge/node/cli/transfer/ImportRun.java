package dev.converge.node.cli.transfer;

import dev.converge.node.cli.transfer.Outcome.Result;
import dev.converge.node.cli.transfer.ProgressFile.Progress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Sends the steps that remain after some progress, and records each completed batch. */
final class ImportRun {
  private final Endpoint endpoint;
  private final InputFile file;
  private final Survey survey;
  private final TargetType type;
  private final BatchSender sender;
  private final ProgressFile progressFile;
  private final RejectsFile rejects;
  private final boolean isResumed;
  private Progress progress;
  private long batches;
  private long steps;

  ImportRun(
      Endpoint endpoint,
      InputFile file,
      Survey survey,
      TargetType type,
      BatchSender sender,
      ProgressFile progressFile,
      RejectsFile rejects,
      Progress progress,
      boolean isResumed) {
    this.endpoint = endpoint;
    this.file = file;
    this.survey = survey;
    this.type = type;
    this.sender = sender;
    this.progressFile = progressFile;
    this.rejects = rejects;
    this.progress = progress;
    this.isResumed = isResumed;
  }

  /** Returns the progress after the last batch. */
  Progress run(int batchSize) throws IOException {
    Batcher batcher = new Batcher(batchSize);
    Restorer restorer = new Restorer(endpoint, survey, type, sender, batchSize);
    Step.readAll(
        rejects.source(),
        type,
        step -> {
          batcher.add(step);
          while (batcher.isFull()) {
            complete(batcher.take(), restorer);
          }
        });
    while (!batcher.isEmpty()) {
      complete(batcher.take(), restorer);
    }
    return new Progress(
        progress.fingerprint(),
        progress.batches(),
        progress.rejected(),
        progress.rejectsBytes(),
        progress.context(),
        true,
        progress.counts());
  }

  private void complete(List<Step> batch, Restorer restorer) throws IOException {
    file.requireUnchanged();
    batches++;
    steps += batch.size();
    if (batches > progress.batches()) {
      save(send(batch, restorer));
    }
    endpoint.terminal().bar(Math.min(1, (double) steps / survey.rows()), survey.rows());
  }

  private List<Result> send(List<Step> batch, Restorer restorer) throws IOException {
    // The node restores the states of a custom type itself.
    Map<Boolean, List<Step>> isRestoredHere =
        batch.stream()
            .collect(Collectors.partitioningBy(step -> step.isState() && !type.restoresStates()));
    List<Step> states = new ArrayList<>(isRestoredHere.getOrDefault(true, List.of()));
    List<Step> commands = isRestoredHere.getOrDefault(false, List.of());
    List<Result> results = new ArrayList<>();
    for (Result result : sender.send(commands, survey::key)) {
      // An export in CSV looks like any other table, and must bring deleted documents back too.
      if (result.outcome() == Outcome.SKIPPED_AND_DELETED
          && type.isReplacing()
          && survey.repeated().rows() == 0) {
        states.add(result.step());
      } else {
        results.add(result);
      }
    }
    results.addAll(restorer.restore(states));
    results.sort(Comparator.comparingLong(result -> result.step().number()));
    return results;
  }

  private void save(List<Result> results) {
    // Unless it skipped rows from the start, the interrupted run has applied the duplicates itself.
    boolean areDuplicatesOwn = isResumed && progress.counts().skipped() == 0;
    StringBuilder rows = new StringBuilder();
    long rejected = progress.rejected();
    RowCounts counts = progress.counts();
    for (Result result : results) {
      if (result.outcome() == Outcome.REJECTED) {
        rows.append(rejects.source().rejection(result.step().origin(), result.reason()));
        rejected++;
      } else if (result.outcome() != Outcome.SKIPPED || !areDuplicatesOwn) {
        counts = counts.plus(result.outcome());
      }
    }
    long length = rows.isEmpty() ? progress.rejectsBytes() : rejects.append(rows.toString());
    progress =
        new Progress(
            survey.fingerprint(), batches, rejected, length, sender.context(), false, counts);
    progressFile.write(progress);
  }
}
