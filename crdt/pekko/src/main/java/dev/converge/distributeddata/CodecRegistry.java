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
 * The codecs that a system can read values by. It knows all that {@code Codecs} can put together;
 * those of one's own are added when the system starts, before others send such values. Thread-safe.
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

  /** Adds a codec under its name, in place of one that had that. */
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
