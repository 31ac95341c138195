/**
 * The adapter with which an application converts the events of its former journal.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.pekko.migration;

import org.jspecify.annotations.NullMarked;
