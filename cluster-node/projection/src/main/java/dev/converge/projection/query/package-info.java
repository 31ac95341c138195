/**
 * Apache Pekko Persistence Query over replicated entities. Start with {@link
 * dev.converge.projection.query.ConvergeReadJournal}.
 */
@NullMarked
package dev.converge.projection.query;

import org.jspecify.annotations.NullMarked;
