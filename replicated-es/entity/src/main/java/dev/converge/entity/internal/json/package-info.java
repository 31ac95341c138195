/** Reads and writes JSON lazily and in pieces, and describes the fields of commands. */
@NullMarked
package dev.converge.entity.internal.json;

import org.jspecify.annotations.NullMarked;
