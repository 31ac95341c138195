/**
 * Tools for testing custom entities. {@link dev.converge.engine.testkit.ReplicatedEntityTestKit}
 * runs commands on named replicas and delivers events in any order. {@link
 * dev.converge.engine.testkit.EntityLaws} searches for a history on which a model violates the
 * requirements of the fold. Unlike the rest of the engine, this package uses seeded randomness and
 * reads the clock, in order to detect handlers that depend on time. It requires no test framework;
 * failures are thrown as {@link java.lang.AssertionError}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.engine.testkit;

import org.jspecify.annotations.NullMarked;
