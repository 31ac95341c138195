package dev.converge.replica.journal;

import java.util.function.LongSupplier;

/**
 * The commit count of the tables beside a journal, such as the store's.
 *
 * @param found the count before this opening of the journal added to it
 */
public record TableCommits(long found, LongSupplier current) {}
