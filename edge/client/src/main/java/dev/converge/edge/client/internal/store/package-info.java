/** The storage of a device's writes and states. */
@NullMarked
package dev.converge.edge.client.internal.store;

import org.jspecify.annotations.NullMarked;
