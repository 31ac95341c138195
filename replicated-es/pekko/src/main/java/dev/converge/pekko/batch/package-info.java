/** All-or-nothing writes to several entities. */
@NullMarked
package dev.converge.pekko.batch;

import org.jspecify.annotations.NullMarked;
