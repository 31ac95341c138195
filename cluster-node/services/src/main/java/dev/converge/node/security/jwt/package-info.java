/**
 * Tokens of an identity provider: {@link dev.converge.node.security.jwt.JwtCredentials} checks
 * them, {@link dev.converge.node.security.jwt.IssuerKeys} fetches the keys, {@link
 * dev.converge.node.security.jwt.Claims} says what they allow.
 *
 * <p>This package is internal.
 */
@org.jspecify.annotations.NullMarked
package dev.converge.node.security.jwt;
