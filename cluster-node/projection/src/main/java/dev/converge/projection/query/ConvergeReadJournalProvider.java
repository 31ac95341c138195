package dev.converge.projection.query;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.query.ReadJournalProvider;

/** The plugin class that {@code reference.conf} names. Other sections may name it too. */
public final class ConvergeReadJournalProvider implements ReadJournalProvider {
  private final Queries queries;

  /** Called by Pekko. */
  public ConvergeReadJournalProvider(ExtendedActorSystem system, Config config) {
    this.queries =
        new Queries(
            system,
            config.withFallback(
                system.settings().config().getConfig(ConvergeReadJournal.IDENTIFIER)));
  }

  @Override
  public ConvergeScalaReadJournal scaladslReadJournal() {
    return new ConvergeScalaReadJournal(queries);
  }

  @Override
  public ConvergeReadJournal javadslReadJournal() {
    return new ConvergeReadJournal(queries);
  }
}
