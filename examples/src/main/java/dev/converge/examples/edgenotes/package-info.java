/** Two phones edit the same note while one of them is temporarily offline. */
@NullMarked
package dev.converge.examples.edgenotes;

import org.jspecify.annotations.NullMarked;
