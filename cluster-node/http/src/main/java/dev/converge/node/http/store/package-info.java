/**
 * Routes of the store.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.store;

import org.jspecify.annotations.NullMarked;
