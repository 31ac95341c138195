/** A device's displayed state: the confirmed state, with its own writes on top. */
@NullMarked
package dev.converge.edge.client.internal.view;

import org.jspecify.annotations.NullMarked;
