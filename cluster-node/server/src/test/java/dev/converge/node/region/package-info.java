/** Tests of regions whose workers run in this JVM, on a real PostgreSQL. */
@NullMarked
package dev.converge.node.region;

import org.jspecify.annotations.NullMarked;
