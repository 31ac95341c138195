/**
 * Compatibility tests: nodes of a former release beside those of today, its data, and programs that
 * were compiled against it. The releases are in {@code src/test/resources/release}.
 */
@NullMarked
package dev.converge.multinode.release;

import org.jspecify.annotations.NullMarked;
