/**
 * Apache Pekko Persistence Query over replicated entities. Start with {@link
 * dev.converge.projection.query.ConvergeReadJournal}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.projection.query;

import org.jspecify.annotations.NullMarked;
