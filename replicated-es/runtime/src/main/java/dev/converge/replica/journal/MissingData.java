package dev.converge.replica.journal;

import java.util.concurrent.CompletableFuture;

/**
 * Why a journal may lack data that its replica should have, so that it must not serve reads.
 *
 * @param waitEnds completes when reads should stop waiting for the data
 */
public record MissingData(String reason, CompletableFuture<Void> waitEnds) {}
