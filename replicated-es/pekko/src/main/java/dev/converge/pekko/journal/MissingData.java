package dev.converge.pekko.journal;

import java.util.concurrent.CompletableFuture;

/**
 * Why a journal may lack data that its replica should have, so that it must not serve reads.
 *
 * <p>For Converge's own modules; not part of the API.
 *
 * @param waitEnds completes when reads should stop waiting for the data
 */
public record MissingData(String reason, CompletableFuture<Void> waitEnds) {}
