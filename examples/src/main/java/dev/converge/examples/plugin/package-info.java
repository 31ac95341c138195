/**
 * Deploys a custom entity type as a jar in a node's {@code plugins} directory. The sources are in
 * {@code examples/plugin}, a standalone project that you can copy. This example compiles and
 * packages them without a build tool, and then runs the plug-in.
 */
@NullMarked
package dev.converge.examples.plugin;

import org.jspecify.annotations.NullMarked;
