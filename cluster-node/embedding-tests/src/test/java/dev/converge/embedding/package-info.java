/** Tests of {@code converge-node-core} on the class path that an application receives. */
@NullMarked
package dev.converge.embedding;

import org.jspecify.annotations.NullMarked;
