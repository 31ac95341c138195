/**
 * Node startup and shutdown, shared by the command line, tests and embedding applications. {@link
 * dev.converge.node.lifecycle.NodeRunner} starts a node, {@link
 * dev.converge.node.lifecycle.StartupException} reports why it could not start, and {@link
 * dev.converge.node.lifecycle.DataFolderLock} prevents two processes from using the same data
 * directory.
 */
@NullMarked
package dev.converge.node.lifecycle;

import org.jspecify.annotations.NullMarked;
