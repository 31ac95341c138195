/**
 * The {@code status} command and its tables.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.cli.status;

import org.jspecify.annotations.NullMarked;
