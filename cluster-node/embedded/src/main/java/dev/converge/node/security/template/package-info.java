/** Scopes that are built from a user's name, for both the configuration check and the guard. */
@org.jspecify.annotations.NullMarked
package dev.converge.node.security.template;
