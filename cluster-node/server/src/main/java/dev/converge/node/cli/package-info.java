/**
 * The {@code converge} command line. A command parses its options, delegates to other packages and
 * returns an exit code: 0 for success, 1 for a failure and 2 for invalid usage. Applications rarely
 * need this package; implement {@link dev.converge.node.cli.ExampleMain} to add an example.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.cli;

import org.jspecify.annotations.NullMarked;
