/**
 * Authenticates, authorizes and audits HTTP callers. For Converge's own modules; not part of the
 * API.
 */
@NullMarked
package dev.converge.node.http.auth;

import org.jspecify.annotations.NullMarked;
