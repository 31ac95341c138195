/**
 * Node configuration: loaded and validated once, then passed on as immutable values.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.config;

import org.jspecify.annotations.NullMarked;
