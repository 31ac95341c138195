package dev.converge.edge.client;

import java.util.concurrent.CompletableFuture;

/**
 * A write that has been stored on the device.
 *
 * @param number the sequence number in the queue
 * @param view the view of the entity after the write
 * @param verdict completes when the write has been acknowledged or has failed; see {@link
 *     QueuedWrite#status}. Completes exceptionally with an {@link EdgeException} if the client is
 *     closed first
 */
public record Written(long number, View view, CompletableFuture<QueuedWrite> verdict) {}
