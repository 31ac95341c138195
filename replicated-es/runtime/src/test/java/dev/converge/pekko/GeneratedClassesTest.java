package dev.converge.pekko;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.converge.pekko.JdkClasses.Maker;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/** States and events that are composed at random from the {@link JdkClasses}. */
@Tag("integration")
@SuppressWarnings("unchecked")
class GeneratedClassesTest {
  private static final long SEED = Long.getLong("converge.seed", 1);

  private final Random random = new Random(SEED);
  private final List<Generated> classes = new ArrayList<>();
  private final Map<String, Supplier<Object[]>> initial = new HashMap<>();

  enum Role {
    /** Starts empty, and is modified or replaced by each event. */
    OWN,
    /** Starts as null, and becomes null again. */
    NULLABLE,
    /** Holds one of two constants, which the handler compares by identity. */
    CONSTANT,
    /** Holds the object of another field, or a view of it. */
    MIRROR
  }

  enum Nesting {
    DIRECT("%s"),
    LIST("java.util.List<%s>"),
    IMMUTABLE_LIST("java.util.List<%s>"),
    MAP("java.util.Map<String, %s>"),
    OPTIONAL("java.util.Optional<%s>"),
    ARRAY("%s[]");

    final String declaration;

    Nesting(String declaration) {
      this.declaration = declaration;
    }

    Object around(Object value, Class<?> type) {
      return switch (value == null ? DIRECT : this) {
        case DIRECT -> value;
        case LIST -> new ArrayList<>(List.of(value));
        case IMMUTABLE_LIST -> List.of(value);
        case MAP -> new HashMap<>(Map.of("key", value));
        case OPTIONAL -> Optional.of(value);
        case ARRAY -> List.of(value).toArray((Object[]) Array.newInstance(type, 0));
      };
    }

    Object inside(Object holder) {
      return switch (holder == null ? DIRECT : this) {
        case DIRECT -> holder;
        case LIST, IMMUTABLE_LIST -> ((List<?>) holder).get(0);
        case MAP -> ((Map<?, ?>) holder).get("key");
        case OPTIONAL -> ((Optional<?>) holder).orElseThrow();
        case ARRAY -> Array.get(holder, 0);
      };
    }
  }

  /** A field. A mirror gets its value from that of {@code source}. */
  private final class Slot {
    final Maker maker;
    final Role role;
    final Nesting nesting = random.nextBoolean() ? Nesting.DIRECT : any(List.of(Nesting.values()));
    final String modifier = any(List.of("public", "private", "", "getter"));
    final List<Object> constants;
    Slot source;
    Function<Object, Object> view = value -> value;

    Slot(Maker maker, Role role) {
      this.maker = maker;
      this.role = role;
      this.constants = List.of(maker.after(1), maker.after(3));
    }

    String declaration() {
      int arguments = maker.type().getTypeParameters().length;
      String generic = "<" + String.join(", ", Collections.nCopies(arguments, "String")) + ">";
      return nesting.declaration.formatted(maker.type().getName() + (arguments > 0 ? generic : ""));
    }

    Object next(Object old, int number) {
      return switch (role) {
        case OWN -> maker.step(old, number);
        case NULLABLE ->
            number % 7 == 6 ? null : old == null ? maker.after(0) : maker.step(old, number);
        case CONSTANT -> number % 3 == 0 ? constants.get(number % 2) : old;
        case MIRROR -> old;
      };
    }
  }

  /** A record, a bean, or a class with only a constructor for its fields. */
  private final class Generated {
    final String name = "C" + classes.size();
    final List<Slot> slots;
    final boolean isEvent;
    final String style;
    Class<Object> type;

    Generated(boolean isEvent, List<Slot> slots) {
      this.slots = new ArrayList<>(slots);
      this.isEvent = isEvent;
      this.style = any(List.of("record", "bean", "bean", "constructor"));
      Collections.shuffle(this.slots, random);
      initial.put(name, isEvent ? () -> new Object[slots.size()] : this::first);
      classes.add(this);
    }

    private String each(String format, String separator) {
      return IntStream.range(0, slots.size())
          .mapToObj(i -> format.formatted(slots.get(i).declaration(), i))
          .collect(joining(separator));
    }

    String source() {
      String parameters = each("%s f%s", ", ") + ", String trace";
      if (style.equals("record")) {
        return "public record %s(%s) {}".formatted(name, parameters);
      }
      StringBuilder body = new StringBuilder();
      for (int i = 0; i < slots.size(); i++) {
        Slot slot = slots.get(i);
        String getter = "private %1$s f%2$s; public %1$s getF%2$s() { return f%2$s; } ";
        String field = slot.modifier.equals("getter") ? getter : slot.modifier + " %s f%s; ";
        body.append(field.formatted(slot.declaration(), i));
      }
      if (style.equals("bean")) {
        String assigned = each("f%2$s = (%1$s) all[%2$s];", " ");
        body.append(
            "public %1$s() { Object[] all = INITIAL.get(\"%1$s\").get(); %2$s }"
                .formatted(name, assigned));
      }
      return "public static class %s { public String trace = \"\"; %s public %1$s(%s) { %s this.trace = trace; } }"
          .formatted(name, body, parameters, each("this.f%2$s = f%2$s;", " "));
    }

    Object[] first() {
      Map<Slot, Object> values = new HashMap<>();
      for (Slot slot : slots) {
        Object constant = slot.role == Role.CONSTANT ? slot.constants.get(0) : null;
        values.put(slot, slot.role == Role.OWN ? slot.maker.after(0) : constant);
      }
      return slots.stream()
          .map(it ->
              it.nesting.around(
                  it.source == null ? values.get(it) : it.view.apply(values.get(it.source)),
                  it.maker.type()))
          .toArray();
    }

    Object create(Object[] fields, String trace) {
      Object[] arguments = Stream.concat(Stream.of(fields), Stream.of(trace)).toArray();
      try {
        return Stream.of(type.getConstructors())
            .filter(it -> it.getParameterCount() > 0)
            .findAny()
            .orElseThrow()
            .newInstance(arguments);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }

    Object read(Object holder, String field) {
      try {
        return field(field).get(holder);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
    }

    private Field field(String named) throws NoSuchFieldException {
      Field field = type.getDeclaredField(named);
      field.setAccessible(true);
      return field;
    }

    Object value(Object holder, int index) {
      return slots.get(index).nesting.inside(read(holder, "f" + index));
    }

    Object apply(Object state, Integer number) {
      String trace = read(state, "trace") + identities(state);
      Object[] fields = new Object[slots.size()];
      for (int i = 0; i < fields.length; i++) {
        Slot slot = slots.get(i);
        Object old = value(state, i);
        Object next = slot.next(old, number);
        fields[i] =
            next == old ? read(state, "f" + i) : slot.nesting.around(next, slot.maker.type());
      }
      if (!style.equals("bean")) {
        return create(fields, trace);
      }
      try {
        field("trace").set(state, trace);
        for (int i = 0; i < fields.length; i++) {
          field("f" + i).set(state, fields[i]);
        }
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(e);
      }
      return state;
    }

    String identities(Object state) {
      return IntStream.range(0, slots.size())
          .filter(i -> slots.get(i).role == Role.CONSTANT)
          .mapToObj(i -> value(state, i) == slots.get(i).constants.get(0) ? "=" : "!")
          .collect(joining());
    }

    /** An event's order of iteration is not part of its information. */
    String show(Object holder) {
      return IntStream.range(0, slots.size())
          .mapToObj(i -> slots.get(i).maker.show(value(holder, i), !isEvent))
          .collect(joining("|", "{", "}"));
    }

    /** Gives the fields null, empty and filled values in turn. */
    Object event(int number) {
      Object[] fields = new Object[slots.size()];
      for (int i = 0; i < fields.length; i++) {
        Slot slot = slots.get(i);
        int size = (number / (i + 1)) % 4;
        fields[i] =
            slot.nesting.around(size == 3 ? null : slot.maker.after(2 * size), slot.maker.type());
      }
      return create(fields, "");
    }

    PlainLoop<Object, String> eventProgram(String named) {
      return new PlainLoop<>(
          named, type, this::event, String.class, () -> "", (all, it) -> all + show(it), it -> it);
    }

    PlainLoop<?, ?> warningProgram() {
      PlainLoop<Object, String> program = eventProgram("Warning" + name);
      program.type = program.type.warnOnLossyEvents();
      return program;
    }

    PlainLoop<?, ?> program() {
      if (isEvent) {
        return eventProgram(name);
      }
      return new PlainLoop<>(
              name, Integer.class, i -> i, type, () -> create(first(), ""), this::apply, this::show)
          .withIdentities(state -> read(state, "trace") + identities(state));
    }
  }

  private <T> T any(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private Slot anySlot(Maker maker) {
    return new Slot(maker, any(List.of(Role.OWN, Role.OWN, Role.NULLABLE, Role.CONSTANT)));
  }

  private void addMirror(Maker maker, Maker mirrored, Function<Object, Object> view) {
    Slot mirror = new Slot(mirrored, Role.MIRROR);
    mirror.source = new Slot(maker, Role.OWN);
    mirror.view = view;
    var unused = new Generated(false, List.of(mirror, mirror.source));
  }

  private void compose(List<Maker> makers) {
    List<Maker> all = new ArrayList<>(makers);
    for (Method wrapper : JdkClasses.wrappers()) {
      Maker base =
          any(
              makers.stream()
                  .filter(it -> wrapper.getParameterTypes()[0].isAssignableFrom(it.type()))
                  .filter(it -> it.isMutable() && !it.name().matches(".*Blocking.*\\(int.*"))
                  .toList());
      boolean isReadOnly = wrapper.getName().startsWith("unmodifiable");
      Maker wrapped =
          new Maker(
              wrapper.getName() + " of " + base.name(),
              wrapper.getReturnType(),
              number -> JdkClasses.wrap(wrapper, base.after(number)),
              null,
              !isReadOnly,
              base.isOrdered());
      all.add(wrapped);
      addMirror(base, wrapped, value -> JdkClasses.wrap(wrapper, value));
    }
    for (Maker maker : all) {
      for (boolean isEvent : List.of(false, true)) {
        int others = random.nextInt(4) / 2;
        Stream<Maker> chosen =
            Stream.concat(Stream.of(maker), Stream.generate(() -> any(all)).limit(others));
        var unused = new Generated(isEvent, chosen.map(this::anySlot).toList());
      }
      if (maker.isMutable() && random.nextInt(4) == 0) {
        addMirror(maker, maker, value -> value);
      }
    }
  }

  private void compile(Path folder) throws Exception {
    String source =
        "public class Generated { public static java.util.Map<String, java.util.function.Supplier<Object[]>> INITIAL;\n"
            + classes.stream().map(Generated::source).collect(joining("\n"))
            + "}";
    Path file = Files.writeString(folder.resolve("Generated.java"), source);
    String[] arguments = {"-parameters", "-proc:none", "-Xlint:none", file.toString()};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    ClassLoader loader = new URLClassLoader(new URL[] {folder.toUri().toURL()});
    loader.loadClass("Generated").getField("INITIAL").set(null, initial);
    for (Generated it : classes) {
      it.type = (Class<Object>) loader.loadClass("Generated$" + it.name);
    }
  }

  /** What the default refuses must cause a warning; everything else must be exact. */
  private static void assertNoSilentLoss(
      Generated event, PlainLoop<?, ?> warning, PlainLoop<?, ?> byDefault) {
    if (warning.refusals.size() < byDefault.refusals.size() && !warning.firstWarnings.isEmpty()) {
      assertThat(warning.firstWarnings)
          .allMatch(it -> it.contains(event.type.getName()) && it.contains("warnOnLossyEvents()"));
    } else {
      warning.assertSameResults();
      assertThat(warning.refusals).hasSameSizeAs(byDefault.refusals);
    }
  }

  @TestFactory
  Stream<DynamicTest> each_class_gives_the_results_of_a_plain_loop_or_is_refused(
      @TempDir Path folder) throws Exception {
    List<Maker> makers = JdkClasses.makers();
    assertThat(makers.stream().map(it -> it.type().getSimpleName()))
        .contains("StringJoiner", "LongSummaryStatistics", "Pattern", "LocalDate", "TreeMap");
    compose(makers);
    compile(folder);
    List<PlainLoop<?, ?>> programs =
        classes.stream().<PlainLoop<?, ?>>map(Generated::program).toList();
    Map<Generated, PlainLoop<?, ?>> warning = new LinkedHashMap<>();
    classes.stream().filter(it -> it.isEvent).forEach(it -> warning.put(it, it.warningProgram()));
    PlainLoop.run(folder, Stream.concat(programs.stream(), warning.values().stream()).toList());
    List<DynamicTest> tests = new ArrayList<>();
    for (int i = 0; i < classes.size(); i++) {
      Generated it = classes.get(i);
      String name =
          "-Dconverge.seed=%s, %s %s of %s"
              .formatted(
                  SEED,
                  it.isEvent ? "event" : "state",
                  it.source(),
                  it.slots.stream().map(slot -> slot.role + " " + slot.maker.name()).toList());
      PlainLoop<?, ?> program = programs.get(i);
      tests.add(dynamicTest(name, program::assertSameResults));
      if (it.isEvent) {
        tests.add(
            dynamicTest(
                name + ", with warnings", () -> assertNoSilentLoss(it, warning.get(it), program)));
      }
    }
    // Refusing everything, or never taking a snapshot, would be safe too.
    long compacted = programs.stream().filter(it -> it.wasCompacted).count();
    tests.add(
        dynamicTest(
            compacted + " of " + programs.size() + " are compacted",
            () -> assertThat(compacted).isGreaterThan(programs.size() / 3)));
    return tests.stream();
  }
}
