/**
 * Sends the changes of entities to HTTP receivers as signed CloudEvents. A webhook is a reaction,
 * so it has no progress, retries or alarms of its own.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.webhook;

import org.jspecify.annotations.NullMarked;
