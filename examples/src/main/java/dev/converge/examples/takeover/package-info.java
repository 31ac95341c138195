/**
 * Migrates an application built on persistent actors and {@code pekko-persistence-jdbc}. Its
 * journal becomes the initial history of the replicated entities.
 */
@NullMarked
package dev.converge.examples.takeover;

import org.jspecify.annotations.NullMarked;
