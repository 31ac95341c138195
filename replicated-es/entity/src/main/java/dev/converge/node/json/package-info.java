/**
 * Strict parsing of external JSON input, with errors that name the offending field.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.json;

import org.jspecify.annotations.NullMarked;
