package dev.converge.entity.internal.types;

import java.lang.annotation.Annotation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the subtypes of a sealed type of Scala 2, which its compiler records only in an annotation
 * of the top-level class. The format is {@code scala.reflect.internal.pickling.PickleFormat}: a
 * table of entries, each with a tag, a length, and names or the indexes of other entries.
 */
final class ScalaSignature {
  static final String ANNOTATION = "scala.reflect.ScalaSignature";

  private static final int CLASS = 6;
  private static final int EXTERNAL = 9;
  private static final int EXTERNAL_OBJECT = 10;
  private static final int CHILDREN = 41;

  private final List<Integer> tags = new ArrayList<>();
  private final List<ByteBuffer> entries = new ArrayList<>();

  private ScalaSignature(String text) {
    ByteBuffer in = ByteBuffer.allocate(text.length());
    // Each character has seven bits, and is one more than their value.
    for (int i = 0, bits = 0, count = 0; i < text.length(); i++) {
      bits |= ((text.charAt(i) - 1) & 0x7f) << count;
      count += 7;
      if (count >= 8) {
        in.put((byte) bits);
        bits >>>= 8;
        count -= 8;
      }
    }
    ByteBuffer table = ByteBuffer.wrap(in.array(), 2, in.capacity() - 2); // after the version
    for (int left = number(table); left > 0; left--) {
      tags.add((int) table.get());
      byte[] entry = new byte[number(table)];
      table.get(entry);
      entries.add(ByteBuffer.wrap(entry));
    }
  }

  /** Returns the children of all sealed types in a top-level class; none for another language. */
  static List<Class<?>> children(Class<?> top) {
    Annotation signature = Language.annotation(top, ANNOTATION);
    try {
      return signature == null
          ? List.of()
          : new ScalaSignature(
                  (String) signature.annotationType().getMethod("bytes").invoke(signature))
              .load(top.getClassLoader());
    } catch (ReflectiveOperationException | RuntimeException unknownFormat) {
      return List.of();
    }
  }

  private List<Class<?>> load(ClassLoader loader) {
    List<Class<?>> found = new ArrayList<>();
    for (int i = 0; i < tags.size(); i++) {
      for (ByteBuffer symbols = entry(i); tags.get(i) == CHILDREN && symbols.hasRemaining(); ) {
        // A symbol does not tell packages from enclosing objects, nor always classes from objects.
        for (String name = path(number(symbols)); name != null; ) {
          for (String suffix : List.of("", "$")) {
            try {
              found.add(Class.forName(name + suffix, false, loader));
            } catch (ClassNotFoundException | LinkageError otherSpelling) {
              // Another one is right.
            }
          }
          name = name.contains(".") ? name.replaceFirst("\\.([^.]*)$", "\\$$1") : null;
        }
      }
    }
    return found;
  }

  private String path(int symbol) {
    if (!List.of(CLASS, EXTERNAL, EXTERNAL_OBJECT).contains(tags.get(symbol))) {
      return "";
    }
    ByteBuffer fields = entry(symbol);
    String name = new String(entry(number(fields)).array(), StandardCharsets.UTF_8);
    String owner = fields.hasRemaining() ? path(number(fields)) : "";
    return owner.isEmpty() || owner.equals("<empty>") ? name : owner + "." + name;
  }

  private ByteBuffer entry(int index) {
    return entries.get(index).duplicate();
  }

  private static int number(ByteBuffer in) {
    int number = 0;
    for (int next = 0x80; (next & 0x80) != 0; ) {
      next = in.get();
      number = (number << 7) | (next & 0x7f);
    }
    return number;
  }
}
