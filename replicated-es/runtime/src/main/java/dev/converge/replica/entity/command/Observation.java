package dev.converge.replica.entity.command;

import dev.converge.pekko.EntityAnswer;
import java.util.function.Predicate;

/** A condition that concerns only this replica of the entity, so it needs no other node. */
public interface Observation<S> extends Predicate<EntityAnswer<S>> {}
