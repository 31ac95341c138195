package dev.converge.node.schedule;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.index.IndexQuery;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.Reaction;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Function;

/**
 * A job that runs at recurring local times, on one node of the cluster. Declare it on every node,
 * with {@code NodeBuilder.schedule}, a {@link SchedulePlugin} or a Spring bean. Immutable.
 *
 * <p>The job is a {@link Reaction} whose event is the scheduled time, and is delivered like one:
 * once the start of the run is final, and again after a failure, with the same {@code at.key()}. Of
 * the runs that a cluster misses, it makes up for the latest.
 */
public final class Schedule {
  private final String name;
  private final Times times;
  private final Job job;

  @InternalApi
  public sealed interface Job {}

  @InternalApi
  public record Single(Reaction<Instant, Instant> reaction) implements Job {}

  @InternalApi
  public record ForEach<S>(
      EntityType<?, ?, S> type, Function<Instant, IndexQuery> query, Reaction<Instant, S> reaction)
      implements Job {}

  private Schedule(String name, Times times, Job job) {
    if (!name.matches("[A-Za-z0-9._-]{1,64}")) {
      throw new IllegalArgumentException(
          "a schedule name must be 1 to 64 characters of [A-Za-z0-9._-], but was '" + name + "'");
    }
    this.name = name;
    this.times = Objects.requireNonNull(times, "times");
    this.job = job;
  }

  /**
   * Returns a schedule that calls a reaction once for each run. There, {@code at.id()} is the
   * schedule's name, and {@code at.state()} is the scheduled time of the previous run or, for the
   * first, the time of the deployment.
   *
   * @param name 1 to 64 characters of {@code [A-Za-z0-9._-]}; it identifies the stored runs
   * @throws IllegalArgumentException if the name is invalid
   */
  public static Schedule of(String name, Times times, Reaction<Instant, Instant> job) {
    return new Schedule(name, times, new Single(Objects.requireNonNull(job, "job")));
  }

  /**
   * Returns a schedule that calls a reaction for each entity that a query finds, with that entity's
   * id, its present state and a key of its own. The state may no longer match the query. If an
   * entity is erased, or its reaction fails with a rejected command, the run continues without it.
   *
   * <p>The calls for one page run concurrently and share one hook timeout, so the query's limit
   * sets the load. They start on 16 threads, which the timeout does not interrupt. The progress is
   * stored with each page.
   *
   * @param query returns the query for a scheduled time; it must return the same for every page
   * @throws IllegalArgumentException if the name is invalid
   */
  public static <S> Schedule forEach(
      String name,
      Times times,
      EntityType<?, ?, S> type,
      Function<Instant, IndexQuery> query,
      Reaction<Instant, S> job) {
    return new Schedule(
        name,
        times,
        new ForEach<>(
            Objects.requireNonNull(type, "type"),
            Objects.requireNonNull(query, "query"),
            Objects.requireNonNull(job, "job")));
  }

  /** Returns the name. */
  public String name() {
    return name;
  }

  /** Returns the times of the runs. */
  public Times times() {
    return times;
  }

  @InternalApi
  public Job job() {
    return job;
  }
}
