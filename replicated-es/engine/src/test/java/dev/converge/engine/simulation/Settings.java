package dev.converge.engine.simulation;

import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.internal.sync.SyncLimits;
import dev.converge.engine.support.Models;
import dev.converge.engine.support.Models.Model;
import dev.converge.engine.support.Note;
import java.util.List;
import java.util.SplittableRandom;

/**
 * A world's parameters, derived from its seed.
 *
 * @param replicas the configured set
 * @param machines with those that may join
 * @param entities how many entities; events of one replica share one log
 * @param bufferCapacity how many events of an entity may wait for their causes
 * @param aheadCapacity how many rows of a node may wait for the rows before them
 * @param batchSize rows in a batch
 * @param neverConnected whether the first and the third machine cannot reach each other
 * @param isLinearizable whether the clients are {@link Tellers}
 * @param hasGroups whether several of their commands may run together
 * @param suspends whether members are suspended, instead of retired and replaced
 */
record Settings(
    int replicas,
    int machines,
    int entities,
    int bufferCapacity,
    int aheadCapacity,
    int batchSize,
    boolean neverConnected,
    Model<List<String>> model,
    boolean isLinearizable,
    boolean hasGroups,
    boolean suspends) {
  /** The seeds from here on are those of worlds with suspensions. */
  static final long SUSPENDING = 1_000_000_000;

  /** The seeds from here on are those of linearizable entities; every second has suspensions. */
  static final long LINEARIZABLE = 2_000_000_000;

  /** From here on, commands of linearizable entities also run in groups. */
  static final long GROUPS = 3_000_000_000L;

  static final SyncLimits<Note> ACCEPTED = SyncLimits.events(50);

  static Settings of(long seed) {
    SplittableRandom random = new SplittableRandom(seed ^ 0x5E771265L);
    int replicas = 3 + Math.max(0, random.nextInt(7) - 2);
    boolean isLinearizable = seed >= LINEARIZABLE;
    boolean suspends = isLinearizable ? seed % 2 == 0 : seed >= SUSPENDING;
    return new Settings(
        replicas,
        suspends ? replicas : replicas + random.nextInt(3),
        1 + random.nextInt(2),
        random.nextInt(6),
        random.nextInt(12),
        2 + random.nextInt(8),
        random.nextInt(4) == 0 && seed < SUSPENDING,
        isLinearizable ? Models.append(Resolvers.none()) : model(random),
        isLinearizable,
        seed >= GROUPS,
        suspends);
  }

  private static Model<List<String>> model(SplittableRandom random) {
    Model<List<String>> model =
        Models.append(Models.capricious(random.nextBoolean(), random.nextBoolean()));
    return random.nextInt(3) == 0 ? Models.touchy(model, true) : model;
  }
}
