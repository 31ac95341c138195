/** Creates projects from templates, for {@code converge new}. */
@NullMarked
package dev.converge.node.cli.project;

import org.jspecify.annotations.NullMarked;
