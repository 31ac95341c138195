/** The serializer of the read journal's offsets. */
@NullMarked
package dev.converge.projection.query.internal;

import org.jspecify.annotations.NullMarked;
