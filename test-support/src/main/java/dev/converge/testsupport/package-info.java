/** Conditions under which the tests of other modules run. Not released. */
@NullMarked
package dev.converge.testsupport;

import org.jspecify.annotations.NullMarked;
