/** A Pekko extension that runs Converge in an application's own clustered actor system. */
@NullMarked
package dev.converge.node.extension;

import org.jspecify.annotations.NullMarked;
