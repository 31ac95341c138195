/**
 * Read models with Apache Pekko Projections. {@link dev.converge.projection.ConvergeSource} reads
 * the feed of an entity type, and {@link dev.converge.projection.JdbcProjections} applies it to a
 * database exactly once.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.projection;

import org.jspecify.annotations.NullMarked;
