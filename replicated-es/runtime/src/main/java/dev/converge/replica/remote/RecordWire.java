package dev.converge.replica.remote;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The format of a record, derived from its components; see {@link Wire#of}. */
final class RecordWire<R> {
  private static final Map<Type, Wire<?>> DEFAULTS =
      Map.ofEntries(
          Map.entry(boolean.class, Wire.BOOLEAN),
          Map.entry(int.class, Wire.INT),
          Map.entry(Integer.class, Wire.INT),
          Map.entry(long.class, Wire.LONG),
          Map.entry(Long.class, Wire.LONG),
          Map.entry(String.class, Wire.STRING),
          Map.entry(byte[].class, Wire.BYTES),
          Map.entry(Duration.class, Wire.DURATION),
          Map.entry(HybridTimestamp.class, Wire.TIME),
          Map.entry(ReplicaId.class, Wire.REPLICA),
          Map.entry(Dot.class, Wire.DOT),
          Map.entry(VersionVector.class, Wire.VECTOR),
          Map.entry(SessionToken.class, Wire.TOKEN),
          Map.entry(RunOptions.class, Wire.OPTIONS),
          Map.entry(ReadLevel.class, Wire.READ_LEVEL));

  private final Constructor<R> constructor;
  private final List<Method> accessors = new ArrayList<>();
  private final List<Wire<Object>> wires = new ArrayList<>();

  @SuppressWarnings("unchecked") // each wire is applied to its own component only
  RecordWire(Class<R> type, Wire.Component... given) {
    Map<String, Wire<?>> unused = new HashMap<>();
    Arrays.stream(given).forEach(it -> unused.put(it.name(), it.wire()));
    RecordComponent[] components = type.getRecordComponents();
    for (RecordComponent component : components) {
      Wire<?> wire = unused.remove(component.getName());
      wires.add((Wire<Object>) (wire == null ? derive(component) : wire));
      Method accessor = component.getAccessor();
      accessor.setAccessible(true);
      accessors.add(accessor);
    }
    if (!unused.isEmpty()) {
      throw new IllegalArgumentException(type.getName() + " has no component " + unused.keySet());
    }
    try {
      constructor =
          type.getDeclaredConstructor(
              Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(e);
    }
    constructor.setAccessible(true);
  }

  /**
   * Returns the default format of a component. {@code @Nullable} does not select one, because the
   * bytes must not depend on whether an application has the annotation on its class path.
   */
  private static Wire<?> derive(RecordComponent component) {
    if (Arrays.stream(component.getAnnotatedType().getAnnotations())
        .anyMatch(it -> it.annotationType().getSimpleName().equals("Nullable"))) {
      throw noDefault(component);
    }
    return derive(component.getGenericType(), component);
  }

  private static Wire<?> derive(Type type, RecordComponent component) {
    if (type instanceof ParameterizedType generic) {
      Type raw = generic.getRawType();
      Type[] arguments = generic.getActualTypeArguments();
      if (raw == List.class) {
        return derive(arguments[0], component).list();
      } else if (raw == Set.class) {
        return derive(arguments[0], component).set();
      } else if (raw == Optional.class) {
        return derive(arguments[0], component).optional();
      } else if (raw == Map.class) {
        return derive(arguments[0], component).mapTo(derive(arguments[1], component));
      }
    }
    Wire<?> wire = DEFAULTS.get(type);
    if (wire == null) {
      throw noDefault(component);
    }
    return wire;
  }

  private static IllegalArgumentException noDefault(RecordComponent component) {
    return new IllegalArgumentException(
        "component '%s' of %s has no default format; pass one to Wire.of"
            .formatted(component.getName(), component.getDeclaringRecord().getName()));
  }

  void write(BinaryWriter out, R value) {
    try {
      for (int i = 0; i < wires.size(); i++) {
        wires.get(i).write(out, accessors.get(i).invoke(value));
      }
    } catch (ReflectiveOperationException e) {
      throw unchecked(e);
    }
  }

  R read(BinaryReader in) {
    Object[] values = new Object[wires.size()];
    Arrays.setAll(values, i -> wires.get(i).read(in));
    try {
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw unchecked(e);
    }
  }

  private static RuntimeException unchecked(ReflectiveOperationException e) {
    return e instanceof InvocationTargetException && e.getCause() instanceof RuntimeException cause
        ? cause
        : new IllegalStateException(e);
  }
}
