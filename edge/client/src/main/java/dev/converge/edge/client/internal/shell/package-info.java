/** Connections to gateways, and what happens to their messages outside the state machine. */
@NullMarked
package dev.converge.edge.client.internal.shell;

import org.jspecify.annotations.NullMarked;
