/**
 * Node startup and shutdown, shared by the command line, tests and embedding applications. {@link
 * dev.converge.node.lifecycle.internal.NodeRunner} starts a node, {@link
 * dev.converge.node.lifecycle.StartupException} reports why it could not start, and {@link
 * dev.converge.node.lifecycle.internal.DataFolderLock} prevents two processes from using the same
 * data directory.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.lifecycle;

import org.jspecify.annotations.NullMarked;
