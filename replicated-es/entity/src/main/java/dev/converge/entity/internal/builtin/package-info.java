/** The built-in entity types: documents, counters, values, sequences and rich text. */
@NullMarked
package dev.converge.entity.internal.builtin;

import org.jspecify.annotations.NullMarked;
