/** What the codecs and the runtime know about entity types, and the encoded form of an event. */
@NullMarked
package dev.converge.entity.internal.types;

import org.jspecify.annotations.NullMarked;
