/**
 * Subscriptions to entities and store keys over one connection.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.stream;

import org.jspecify.annotations.NullMarked;
