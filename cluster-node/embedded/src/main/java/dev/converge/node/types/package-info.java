/**
 * Assembles the entity types of a node from the built-in ones, its configuration and its plugins.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.types;

import org.jspecify.annotations.NullMarked;
