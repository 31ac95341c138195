/**
 * Authenticates, authorizes and audits HTTP callers.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.auth;

import org.jspecify.annotations.NullMarked;
