/**
 * Building blocks for entity states. A resolver cannot undo earlier events, so the state must
 * retain any data that a later concurrent event may need to restore.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.engine.view;

import org.jspecify.annotations.NullMarked;
