/**
 * The entity types that a node serves: the built-in types, as configured, and types from plugins.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.entity;

import org.jspecify.annotations.NullMarked;
