/**
 * Authentication and authorization: {@link dev.converge.node.security.access.Credentials} make a
 * {@link dev.converge.node.security.access.Principal} of a token.
 */
@org.jspecify.annotations.NullMarked
package dev.converge.node.security.access;
