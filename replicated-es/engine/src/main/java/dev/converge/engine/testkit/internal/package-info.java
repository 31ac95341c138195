/** The random histories and the command handlers of the test kits. */
@NullMarked
package dev.converge.engine.testkit.internal;

import org.jspecify.annotations.NullMarked;
