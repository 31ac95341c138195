package dev.converge.projection.query;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.query.ReadJournalProvider;

/** The plugin class that {@code reference.conf} names. It is not part of the API. */
public final class ConvergeReadJournalProvider implements ReadJournalProvider {
  private final Queries queries;

  /** Called by Pekko. */
  public ConvergeReadJournalProvider(ExtendedActorSystem system, Config config) {
    this.queries = new Queries(system, config);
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
