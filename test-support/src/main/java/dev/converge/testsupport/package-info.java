/**
 * Conditions under which the tests of other modules run. Not released.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.testsupport;

import org.jspecify.annotations.NullMarked;
