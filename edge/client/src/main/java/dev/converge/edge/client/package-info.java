/**
 * The offline-first Java client. It stores entities on a device, applies writes locally, and syncs
 * with any reachable node. Start with {@link dev.converge.edge.client.EdgeClient}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.edge.client;

import org.jspecify.annotations.NullMarked;
