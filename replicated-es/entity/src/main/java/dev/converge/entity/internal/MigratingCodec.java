package dev.converge.entity.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.entity.internal.TypeCodecs.CborEventCodec;
import dev.converge.entity.internal.codec.StateTrees;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EventCodec;
import dev.converge.pekko.JacksonMigration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Events with a version for each class. It follows the subtype's name, as in {@code itemAdded#2},
 * so that older code parks the event as one of an unknown class.
 */
public final class MigratingCodec<E> implements EventCodec<E> {
  private static final String TYPE = "@type";

  final CborEventCodec<E> plain;
  private final Map<String, String> names;

  /** By the stored name of the class. */
  private final Map<String, Entry> migrations = new HashMap<>();

  private record Entry(String className, JacksonMigration migration) {}

  /** Adds a migration to a codec. */
  public MigratingCodec(EventCodec<E> codec, String className, JacksonMigration migration) {
    if (codec instanceof MigratingCodec<E> earlier) {
      plain = earlier.plain;
      migrations.putAll(earlier.migrations);
    } else if (codec instanceof CborEventCodec<E> cbor && !cbor.subtypeNames().isEmpty()) {
      plain = cbor;
    } else {
      throw new IllegalArgumentException(
          "the migration of "
              + className
              + " needs the default codec, and an event interface without @JsonTypeInfo; use withUpcaster instead");
    }
    names = plain.subtypeNames();
    if (!names.containsKey(migration.transformClassName(1, className))) {
      throw new IllegalArgumentException(
          "the migration of "
              + className
              + " does not lead to an event class; name one of "
              + new TreeSet<>(names.keySet())
              + ", or use migrateState for a state");
    }
    String simple = className.replaceFirst(".*[.$]", "");
    String former = Character.toLowerCase(simple.charAt(0)) + simple.substring(1);
    migrations.put(names.getOrDefault(className, former), new Entry(className, migration));
  }

  private MigratingCodec(CborEventCodec<E> plain, MigratingCodec<E> other) {
    this.plain = plain;
    this.names = other.names;
    migrations.putAll(other.migrations);
  }

  /** Returns the same migrations for another codec of the same classes. */
  MigratingCodec<E> over(CborEventCodec<E> codec) {
    return codec == plain ? this : new MigratingCodec<>(codec, this);
  }

  @Override
  public byte[] encode(E event) {
    byte[] bytes = plain.encode(event);
    String name = names.get(event.getClass().getName());
    Entry entry = migrations.get(name);
    int version = entry == null ? 1 : entry.migration().currentVersion();
    return version > 1 && StateTrees.read(bytes) instanceof ObjectNode tree
        ? StateTrees.write(tree.put(TYPE, name + "#" + version))
        : bytes;
  }

  @Override
  public E decode(byte[] bytes) {
    return decode(bytes, property -> {});
  }

  @Override
  public E decode(byte[] bytes, Consumer<String> skipped) {
    JsonNode tree = StateTrees.read(bytes);
    String[] stored = tree.path(TYPE).asText().split("#(?=\\d{1,9}$)");
    Entry entry = migrations.get(stored[0]);
    int from = stored.length == 1 ? 1 : Integer.parseInt(stored[1]);
    if (entry == null || from > entry.migration().supportedForwardVersion()) {
      return plain.decode(bytes, skipped);
    }
    JacksonMigration migration = entry.migration();
    String className = entry.className();
    ((ObjectNode) tree).remove(TYPE);
    if (from != migration.currentVersion()) {
      className = migration.transformClassName(from, className);
      tree = migration.transform(from, tree);
    }
    // A class that has only moved keeps its stored name, which also stands for its former one.
    String name = entry.className().equals(className) ? stored[0] : names.get(className);
    if (!(tree instanceof ObjectNode fields) || name == null || !names.containsValue(name)) {
      throw new WireException(
          "the migration of "
              + entry.className()
              + " from version "
              + from
              + " must return a JSON object and the name of an event class",
          null);
    }
    return plain.decode(
        StateTrees.write(fields.objectNode().put(TYPE, name).setAll(fields)), skipped);
  }
}
