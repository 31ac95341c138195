/** Two sensors record readings while one of them is temporarily offline. */
@NullMarked
package dev.converge.examples.edgetelemetry;

import org.jspecify.annotations.NullMarked;
