/** The options, codecs and checks behind an entity type. */
@NullMarked
package dev.converge.entity.internal;

import org.jspecify.annotations.NullMarked;
