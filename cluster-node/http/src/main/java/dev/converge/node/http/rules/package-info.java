/**
 * Applies the access rules to a user's reads and subscriptions.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.rules;

import org.jspecify.annotations.NullMarked;
