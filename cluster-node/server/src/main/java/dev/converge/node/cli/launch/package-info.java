/**
 * What the scripts {@code converge} and {@code converge.cmd} share: the build of a checkout, and
 * the choice of JVM options. It runs before every command, so it uses only the JDK.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.cli.launch;

import org.jspecify.annotations.NullMarked;
