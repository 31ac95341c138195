/**
 * Applies the access rules to a user's reads and subscriptions. For Converge's own modules; not
 * part of the API.
 */
@NullMarked
package dev.converge.node.http.rules;

import org.jspecify.annotations.NullMarked;
