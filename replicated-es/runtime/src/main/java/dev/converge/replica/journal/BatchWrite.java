package dev.converge.replica.journal;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.row.PositionedRow;
import dev.converge.replica.journal.write.Batch;
import dev.converge.replica.journal.write.Job;
import dev.converge.replica.journal.write.LogHead;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** The events of several entities, which get adjacent rows in the local log, or none. */
record BatchWrite(List<Write> parts, CompletableFuture<Void> done) implements Job {
  /** Returns the replica that has created the events. */
  ReplicaId origin() {
    return Objects.requireNonNull(parts.get(0).rows().get(0).event()).dot().replica();
  }

  @Override
  public String what() {
    return "a batch of " + parts.size() + " entities";
  }

  @Override
  public long bytes() {
    return parts.stream().mapToLong(Write::bytes).sum();
  }

  @Override
  @SuppressWarnings("NullAway") // null is the only value of Void
  public Runnable plan(Batch batch) {
    LogHead head = batch.head();
    List<PositionedRow> rows = new ArrayList<>();
    for (Write part : parts) {
      if (batch.isErased(part.persistenceId())) {
        throw new ErasedException(part.persistenceId());
      }
      LogHead.Step step = part.appendTo(head, batch.after());
      head = step.head();
      rows.addAll(step.rows());
    }
    batch.take(new LogHead.Step(head, rows));
    return () -> done.complete(null);
  }
}
