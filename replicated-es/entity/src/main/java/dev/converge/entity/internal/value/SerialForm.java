package dev.converge.entity.internal.value;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An object of the JDK in its serialized form, which is the only supported way to its fields. The
 * objects that a view or a comparator refers to are not serialized, but listed as its parts.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record SerialForm(byte[] bytes, List<Object> parts) {
  private static final WeakIdentityMap<WeakReference<Object>> BACKING = new WeakIdentityMap<>();

  /** Throws an {@link IllegalArgumentException} if the object is not serializable. */
  static SerialForm of(Object value) {
    boolean isCell = Shape.of(value.getClass()).kind == Shape.Kind.CELL;
    List<Object> parts = new ArrayList<>();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream out =
        new ObjectOutputStream(bytes) {
          private boolean isRoot = true;

          {
            enableReplaceObject(!isCell);
          }

          @Override
          protected Object replaceObject(Object part) {
            boolean isCapture =
                part instanceof Object[] || part.getClass().getName().endsWith(".SerializedLambda");
            if (isRoot || (isCapture && value instanceof Comparator)) {
              isRoot = false;
              return part;
            }
            parts.add(part);
            return parts.size() - 1;
          }
        }) {
      out.writeObject(value);
    } catch (IOException e) {
      throw new IllegalArgumentException(value.getClass().getName() + " is not serializable", e);
    }
    return new SerialForm(bytes.toByteArray(), parts);
  }

  /** Returns a copy of the object that refers to other parts. */
  Object with(Object[] others) throws IOException, ClassNotFoundException {
    return new ObjectInputStream(new ByteArrayInputStream(bytes)) {
      {
        enableResolveObject(others.length > 0);
      }

      @Override
      protected Object resolveObject(Object read) {
        return read instanceof Integer index ? others[index] : read;
      }
    }.readObject();
  }

  /** Returns the container or array that holds a container's content; null if that is hidden. */
  static @Nullable Object backing(Object container) {
    if (!Shape.of(container.getClass()).isView) {
      return container;
    }
    WeakReference<Object> known = BACKING.get(container);
    if (known == null) {
      Object found = null;
      for (Object part : container instanceof Serializable ? of(container).parts : List.of()) {
        if (part instanceof Collection || part instanceof Map || part instanceof Object[]) {
          found = backing(part);
        } else if (Shape.of(part.getClass()).isReadOnly) {
          found = container; // the serialized form of an immutable collection
        }
      }
      known = new WeakReference<>(found);
      BACKING.putIfAbsent(container, known);
    }
    return known.get();
  }
}
