package dev.converge.pekko.entity;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.wire.EventRecord;
import java.util.List;

/**
 * The result of deciding a command.
 *
 * @param state the state after it
 * @param version the events in that
 * @param written the events that it wrote, or the one that counts for its request
 * @param events those to be stored
 */
record Decided<S>(S state, VersionVector version, List<Dot> written, List<EventRecord> events) {}
