package dev.converge.node.index.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.converge.node.index.IndexStatus;
import dev.converge.node.json.Json;
import java.util.Optional;

/**
 * The status of an index in some partitions; see {@link IndexStatus}. Pure.
 *
 * @param built a bit for each partition in which it is built, so that one that moves counts once
 */
record IndexProgress(
    long built, long scanned, long lag, long unreadable, Optional<String> failure) {
  static final IndexProgress NONE = new IndexProgress(0, 0, 0, 0, Optional.empty());

  /** Workers gossip the failure; the log of its worker has all of it. */
  private static final int FAILURE_CHARS = 200;

  IndexProgress plus(IndexProgress other) {
    return new IndexProgress(
        built | other.built,
        scanned + other.scanned,
        lag + other.lag,
        unreadable + other.unreadable,
        failure.or(other::failure));
  }

  IndexStatus status(IndexDefinition index, int partitions) {
    boolean isReady = Long.bitCount(built) == partitions;
    String type = index.type().name();
    return new IndexStatus(
        type, index.name(), index.paths(), isReady, scanned, lag, unreadable, failure);
  }

  JsonNode json() {
    ArrayNode json = Json.array().add(built).add(scanned).add(lag).add(unreadable);
    failure.ifPresent(why -> json.add(why.substring(0, Math.min(why.length(), FAILURE_CHARS))));
    return json;
  }

  static IndexProgress of(JsonNode json) {
    return new IndexProgress(
        json.path(0).asLong(),
        json.path(1).asLong(),
        json.path(2).asLong(),
        json.path(3).asLong(),
        Optional.ofNullable(json.path(4).textValue()));
  }
}
