/**
 * The choice of a device's transport.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.edge.client.shell;

import org.jspecify.annotations.NullMarked;
