/**
 * The built-in entity type {@code escrow}: a quantity that is never oversold, although nodes and
 * devices sell it without coordination. Start with {@link dev.converge.escrow.Escrow}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.escrow;

import org.jspecify.annotations.NullMarked;
