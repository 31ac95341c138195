/**
 * Scopes that are built from a user's name, for both the configuration check and the guard.
 *
 * <p>This package is internal.
 */
@org.jspecify.annotations.NullMarked
package dev.converge.node.security.template;
