/** Values that the sync state machine and the device's store share. */
@NullMarked
package dev.converge.edge.client.internal.value;

import org.jspecify.annotations.NullMarked;
