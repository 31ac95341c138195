package dev.converge.distributeddata;

import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.binary.CrdtCodec;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.jspecify.annotations.Nullable;

/**
 * The codecs with which an actor system deserializes values. All codecs that {@code Codecs} can
 * compose are built in. Register custom codecs at startup, before other nodes send values that need
 * them. Thread-safe.
 */
public final class CodecRegistry implements Extension {
  private static final Id ID = new Id();

  private final Map<String, CrdtCodec<?>> byName = new ConcurrentHashMap<>();

  private CodecRegistry() {}

  private static final class Id extends AbstractExtensionId<CodecRegistry> {
    @Override
    public CodecRegistry createExtension(ExtendedActorSystem system) {
      return new CodecRegistry();
    }
  }

  /** Returns the registry of an actor system. */
  public static CodecRegistry get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /** Registers a codec under its name, replacing any codec with the same name. */
  public <V extends Crdt<V>> CodecRegistry add(CrdtCodec<V> codec) {
    byName.put(codec.name(), codec);
    return this;
  }

  /** Returns the codec of that name; null if there is none. */
  @Nullable CrdtCodec<?> find(String name) {
    CrdtCodec<?> known = byName.get(name);
    if (known == null) {
      known = new CodecName(name).codec();
      if (known != null) {
        byName.put(name, known);
      }
    }
    return known;
  }
}
