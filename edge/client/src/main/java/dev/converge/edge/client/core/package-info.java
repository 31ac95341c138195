/**
 * The values that a device's client reports and takes: the status of writes, news and settings.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.edge.client.core;

import org.jspecify.annotations.NullMarked;
