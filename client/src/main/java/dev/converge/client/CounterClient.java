package dev.converge.client;

import java.math.BigInteger;
import java.util.concurrent.CompletionStage;

/** A client for one counter. Thread-safe. */
public final class CounterClient {
  private final EntityClient entities;
  private final String id;

  CounterClient(EntityClient entities, String id) {
    this.entities = entities;
    this.id = id;
  }

  private static BigInteger value(Entity entity) {
    return entity.state().path("value").bigIntegerValue();
  }

  /** Returns the value, including every change that this session has observed. */
  public CompletionStage<BigInteger> get() {
    return Later.map(entities.get(id), CounterClient::value);
  }

  /**
   * Adds an amount to the counter.
   *
   * @param by the amount, which is negative to decrement and must not be 0
   * @return the new value
   */
  public CompletionStage<BigInteger> add(BigInteger by) {
    Command command = Command.of(by.signum() < 0 ? "decrement" : "increment").with("by", by.abs());
    return Later.map(entities.run(id, command), CounterClient::value);
  }

  /** Increments the counter by a positive amount and returns the new value. */
  public CompletionStage<BigInteger> increment(long by) {
    return add(BigInteger.valueOf(by));
  }

  /** Decrements the counter by a positive amount and returns the new value. */
  public CompletionStage<BigInteger> decrement(long by) {
    return add(BigInteger.valueOf(by).negate());
  }
}
