/** The loggers of a node. Not part of the API. */
@NullMarked
package dev.converge.pekko.logging;

import org.jspecify.annotations.NullMarked;
