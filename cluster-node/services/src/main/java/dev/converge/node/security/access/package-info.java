/**
 * Authentication and authorization: {@link dev.converge.node.security.access.Credentials} derive a
 * {@link dev.converge.node.security.access.Principal} from a token.
 *
 * <p>This package is internal.
 */
@org.jspecify.annotations.NullMarked
package dev.converge.node.security.access;
