/**
 * Creates projects from templates, for {@code converge new}.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.cli.project;

import org.jspecify.annotations.NullMarked;
