package dev.converge.replica.entity.hooks;

import dev.converge.entity.internal.NamedReaction;
import dev.converge.pekko.EntityType;
import dev.converge.replica.entity.ChangeReceiver;
import org.jspecify.annotations.Nullable;

/**
 * The hooks that share one progress: the unnamed final hooks of all types, or the reactions with
 * one name and trigger. A failing or waiting group delays no other, except that commands keep their
 * {@link ReactionOrder}.
 *
 * @param name the reaction's name; empty for the unnamed hooks
 * @param receiver the group's only hook, if the node's configuration has added it
 */
record HookGroup(String name, boolean awaitsFinality, @Nullable ChangeReceiver receiver) {
  static final HookGroup UNNAMED = new HookGroup("", true, null);

  private static final String FINAL = "final/";
  private static final String STORED = "stored/";

  static HookGroup of(NamedReaction<?, ?> reaction) {
    return new HookGroup(reaction.name(), reaction.awaitsFinality(), null);
  }

  static HookGroup of(ChangeReceiver receiver) {
    return new HookGroup(receiver.name(), receiver.awaitsFinality(), receiver);
  }

  /** Reverses {@link #id}. */
  static HookGroup parse(String id) {
    return new HookGroup(id.substring(id.indexOf('/') + 1), id.startsWith(FINAL), null);
  }

  /** Returns the identifier of a named group in stored data and in peer requests. */
  String id() {
    return (awaitsFinality ? FINAL : STORED) + name;
  }

  boolean isNamed() {
    return !name.isEmpty();
  }

  /** Returns whether erasures are delivered. Otherwise, they drop the entity's pending calls. */
  boolean receivesErasures() {
    return receiver != null;
  }

  /** Returns whether a type has a hook in this group. */
  boolean covers(EntityType<?, ?, ?> type) {
    if (receiver != null) {
      return receiver.covers(type.name());
    }
    return isNamed() ? reactionOf(type) != null : type.finalHook() != null;
  }

  <C, E, S> @Nullable NamedReaction<E, S> reactionOf(EntityType<C, E, S> type) {
    for (NamedReaction<E, S> reaction : type.options().reactions()) {
      if (equals(of(reaction))) {
        return reaction;
      }
    }
    return null;
  }

  /** Returns the subject for messages. */
  String shown() {
    return isNamed() ? "the reaction '" + name + "'" : "the hook";
  }
}
