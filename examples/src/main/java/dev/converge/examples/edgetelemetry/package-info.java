/** Two sensors that record readings, one of them through a loss of its network. */
@NullMarked
package dev.converge.examples.edgetelemetry;

import org.jspecify.annotations.NullMarked;
