package dev.converge.edge.client;

import java.util.concurrent.CompletableFuture;

/**
 * A write that is stored on the device.
 *
 * @param number its number in the queue
 * @param view the entity with it
 * @param verdict completes once a gateway has taken it, or it was refused: see {@link
 *     QueuedWrite#status}. Fails with an {@link EdgeException} if the client is closed first
 */
public record Written(long number, View view, CompletableFuture<QueuedWrite> verdict) {}
