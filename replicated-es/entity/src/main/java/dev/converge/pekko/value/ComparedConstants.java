package dev.converge.pekko.value;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * The static constants that an application compares by identity, as in {@code state == EMPTY}. A
 * copy would change the result. Calling a handler cannot tell whether it compares its state or
 * modifies it, so this class reads the class files (JVM specification, chapter 4). Android has
 * none. Thread-safe.
 */
final class ComparedConstants {
  private static final int UTF8 = 1;
  private static final int FIELD_REF = 9;
  private static final int ALOAD = 0x19;
  private static final int ALOAD_0 = 0x2a;
  private static final int IF_ACMPEQ = 0xa5;
  private static final int IF_ACMPNE = 0xa6;
  private static final int GETSTATIC = 0xb2;

  private static final Set<Class<?>> SEARCHED = ConcurrentHashMap.newKeySet();
  private static final Set<Field> FOUND = new CopyOnWriteArraySet<>();

  private ComparedConstants() {}

  /** Searches a class, its nested classes and its superclasses, once. */
  static void findIn(Class<?> type) {
    if (SEARCHED.contains(type)) {
      return;
    }
    for (Class<?> at = type; at != null && at.getClassLoader() != null; at = at.getSuperclass()) {
      search(at);
    }
    SEARCHED.add(type);
  }

  static boolean contains(Object value) {
    for (Field field : FOUND) {
      if (field.getType().isInstance(value)
          && Shape.read(field, field.getDeclaringClass()) == value) {
        return true;
      }
    }
    return false;
  }

  private static void search(Class<?> type) {
    try (InputStream file =
        type.getResourceAsStream('/' + type.getName().replace('.', '/') + ".class")) {
      if (file != null) {
        searchFile(new DataInputStream(new BufferedInputStream(file)), type);
        for (Class<?> nested : type.getDeclaredClasses()) {
          search(nested);
        }
      }
    } catch (IOException | RuntimeException | LinkageError unreadable) {
      // Its constants are copied, as all other values are.
    }
  }

  private static void searchFile(DataInputStream in, Class<?> type) throws IOException {
    Map<Integer, FieldRef> fields = readFieldRefs(in);
    // The last eight bytes. Bytes outside the code are very unlikely to match and also name a
    // constant.
    long window = 0;
    for (int next = in.read(); next >= 0; window = window << 8 | next, next = in.read()) {
      if (next == IF_ACMPEQ || next == IF_ACMPNE) {
        long load = (window & 0xff) - ALOAD_0;
        // In EMPTY == state, the load of a variable follows that of the constant.
        long before =
            isGetStatic(window)
                ? window
                : (window >> 8 & 0xff) == ALOAD && isGetStatic(window >> 16)
                    ? window >> 16
                    : load >= 0 && load < 4 ? window >> 8 : 0;
        FieldRef field = isGetStatic(before) ? fields.get((int) (before & 0xffff)) : null;
        if (field != null) {
          add(field, type);
        }
      }
    }
  }

  private static boolean isGetStatic(long lastBytes) {
    return (lastBytes >> 16 & 0xff) == GETSTATIC;
  }

  private record FieldRef(String owner, String name) {}

  /** Reads the constant pool, and returns its fields by their index. */
  private static Map<Integer, FieldRef> readFieldRefs(DataInputStream in) throws IOException {
    in.readLong(); // the magic number and the version
    int[] tags = new int[in.readUnsignedShort()];
    int[] values = new int[tags.length];
    String[] strings = new String[tags.length];
    int index = 1;
    while (index < tags.length) {
      tags[index] = in.readUnsignedByte();
      switch (tags[index]) {
        case UTF8 -> strings[index] = in.readUTF();
        case 7, 8, 16, 19, 20 -> values[index] = in.readUnsignedShort(); // a class or another name
        case 15 -> in.readFully(new byte[3]); // a method handle
        case 5, 6 -> { // a long or a double, which takes two entries
          in.readLong();
          index++;
        }
        default -> values[index] = in.readInt();
      }
      index++;
    }
    Map<Integer, FieldRef> fields = new HashMap<>();
    for (int i = 1; i < tags.length; i++) {
      if (tags[i] == FIELD_REF) {
        String owner = strings[values[values[i] >>> 16]].replace('/', '.');
        fields.put(i, new FieldRef(owner, strings[values[values[i] & 0xffff] >>> 16]));
      }
    }
    return fields;
  }

  private static void add(FieldRef ref, Class<?> user) {
    try {
      Field field =
          Class.forName(ref.owner(), false, user.getClassLoader()).getDeclaredField(ref.name());
      int modifiers = field.getModifiers();
      if (Modifier.isStatic(modifiers)
          && Modifier.isFinal(modifiers)
          && !field.getType().isEnum()) {
        field.setAccessible(true);
        FOUND.add(field);
      }
    } catch (ReflectiveOperationException | RuntimeException | LinkageError inaccessible) {
      // The other constants of the class still count.
    }
  }
}
