package dev.converge.replica.journal;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;

/** The methods of persistence plugins as Pekko 2 declares them; see {@link PluginFuture}. */
final class Pekko2Plugins {
  private Pekko2Plugins() {}

  interface Journal {
    CompletionStage<Iterable<Optional<Exception>>> doAsyncWriteMessages(
        Iterable<AtomicWrite> messages);

    CompletionStage<Void> doAsyncDeleteMessagesTo(String persistenceId, long to);

    CompletionStage<Void> doAsyncReplayMessages(
        String persistenceId, long from, long to, long max, Consumer<PersistentRepr> consumer);

    CompletionStage<Long> doAsyncReadHighestSequenceNr(String persistenceId, long from);
  }

  interface Snapshots {
    CompletionStage<Optional<SelectedSnapshot>> doLoadAsync(
        String persistenceId, SnapshotSelectionCriteria criteria);

    CompletionStage<Void> doSaveAsync(SnapshotMetadata metadata, Object state);

    CompletionStage<Void> doDeleteAsync(SnapshotMetadata metadata);

    CompletionStage<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria);
  }
}
