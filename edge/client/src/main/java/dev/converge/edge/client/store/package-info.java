/**
 * The failures of a device's storage.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.edge.client.store;

import org.jspecify.annotations.NullMarked;
