/**
 * What an application sees of the fold: an entity's model, the context of an event, and outcomes.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.engine.fold;

import org.jspecify.annotations.NullMarked;
