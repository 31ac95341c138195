/** Runs a node as a process: its lock, its ports and its optional libraries. */
@NullMarked
package dev.converge.node.lifecycle.internal;

import org.jspecify.annotations.NullMarked;
