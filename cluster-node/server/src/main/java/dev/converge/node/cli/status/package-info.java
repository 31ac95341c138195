/** The {@code status} command and its tables. */
@NullMarked
package dev.converge.node.cli.status;

import org.jspecify.annotations.NullMarked;
