package dev.converge.projection.query;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** One run of a query. Its stream calls it for one page at a time, so it needs no locks. */
interface Pager<T> {
  /** Returns the next elements; possibly none, after a wait for more. */
  CompletionStage<List<T>> next();

  /** Returns whether the last page has been returned. */
  boolean isDone();
}
