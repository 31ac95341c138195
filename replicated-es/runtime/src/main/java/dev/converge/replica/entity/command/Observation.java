package dev.converge.replica.entity.command;

import dev.converge.pekko.EntityAnswer;
import java.util.function.Predicate;

/** A condition that always holds, and only looks at the entity, so it needs no other node. */
public interface Observation<S> extends Predicate<EntityAnswer<S>> {}
