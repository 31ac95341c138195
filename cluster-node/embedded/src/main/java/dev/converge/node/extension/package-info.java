/**
 * A Pekko extension that runs Converge in an application's own clustered actor system.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.extension;

import org.jspecify.annotations.NullMarked;
