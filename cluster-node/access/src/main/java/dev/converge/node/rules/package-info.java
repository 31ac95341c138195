/**
 * The test kit for access rules and schemas.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.rules;

import org.jspecify.annotations.NullMarked;
