/**
 * Authentication and authorization: {@link dev.converge.node.security.access.Credentials} derive a
 * {@link dev.converge.node.security.access.Principal} from a token.
 */
@org.jspecify.annotations.NullMarked
package dev.converge.node.security.access;
