package dev.converge.node.access;

import dev.converge.node.index.internal.SortedCandidates;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;

/** See {@link SortKeys#scan}. Its components define a message format. */
record SortedQuery(Set<String> groups, String type, SortedCandidates.Scan scan)
    implements GroupFile.Query<Optional<SortedCandidates>> {

  @Override
  public Optional<SortedCandidates> run(GroupReads reads) throws SQLException {
    return reads.sortKeys().scan(groups, scan);
  }
}
