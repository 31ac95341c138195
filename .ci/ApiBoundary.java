import java.io.IOException;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Checks that api.txt is closed: a signature in the API names only types of the API, unless it is
 * marked {@code @InternalApi}. Also checks that the last release had what api.txt records as
 * removed, and that no record has changed its components since then, unless its constructor is
 * recorded so. Prints what the comparison with the release must leave out, separated by ";".
 *
 * <p>Arguments: api.txt and the current jars, then those of the release; jars are separated by ";".
 */
final class ApiBoundary {
  private static final Pattern OWN_TYPE = Pattern.compile("dev/converge/[\\w/$]+");
  private static final int VISIBLE = ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED;

  /** A field or method, named as in api.txt, with the types in its signature. */
  private record Member(String name, List<String> types, boolean isInternal) {}

  /** The classes of one version, and the lines of its api.txt. */
  private record Version(List<String> lines, Map<String, ClassModel> types) {
    List<String> linesAfter(String prefix) {
      return lines.stream()
          .filter(line -> line.startsWith(prefix))
          .map(line -> line.substring(prefix.length()))
          .toList();
    }

    boolean isApi(String name) {
      ClassModel type = types.get(name);
      if (type == null
          || !isVisible(type)
          || isMarked(type)
          || lines.contains("internal " + name)) {
        return false;
      }
      int nested = name.lastIndexOf('$');
      return lines.contains(name)
          || (nested < 0 ? lines.contains(packageOf(name)) : isApi(name.substring(0, nested)));
    }
  }

  private final Set<String> problems = new TreeSet<>();
  private final Version current;
  private final Version released;

  private ApiBoundary(Version current, Version released) {
    this.current = current;
    this.released = released;
  }

  public static void main(String[] args) throws IOException {
    ApiBoundary api = new ApiBoundary(read(args[0], args[1]), read(args[2], args[3]));
    api.checkEntries();
    api.checkSignatures();
    api.checkRemovals();
    api.checkRecords();
    api.checkChangedTypes();
    System.out.println(String.join(";", api.exclusions()));
    api.problems.forEach(problem -> System.err.println("api: " + problem));
    System.exit(api.problems.isEmpty() ? 0 : 1);
  }

  private void checkEntries() {
    Set<String> unknown = new TreeSet<>(current.linesAfter("internal "));
    current.linesAfter("dev.").forEach(rest -> unknown.add("dev." + rest));
    current.types.keySet().forEach(name -> unknown.removeAll(List.of(name, packageOf(name))));
    unknown.forEach(it -> problems.add(it + " is in api.txt but in no jar; correct the line"));
  }

  private void checkSignatures() {
    for (String name : current.types.keySet()) {
      for (Member member : current.isApi(name) ? members(current, name) : List.<Member>of()) {
        member.types.stream()
            .filter(type -> !member.isInternal && !current.isApi(type))
            .forEach(type ->
                problems.add(
                    "%s uses the internal type %s; mark it @InternalApi, or move the type"
                        .formatted(member.name, type)));
      }
    }
  }

  private void checkRemovals() {
    for (String entry : current.linesAfter("removed ")) {
      String type = entry.split("#")[0];
      if (!released.types.containsKey(type)
          || (entry.contains("#")
              && members(released, type).stream().noneMatch(it -> it.name.equals(entry)))) {
        problems.add(entry + " is not in the last release; correct or delete its line in api.txt");
      }
    }
  }

  private void checkRecords() {
    List<String> removed = current.linesAfter("removed ");
    for (String name : released.types.keySet()) {
      if (released.isApi(name)
          && current.isApi(name)
          && removed.stream().noneMatch(it -> it.startsWith(name + "#" + constructor(name) + "("))
          && !components(released, name).equals(components(current, name))) {
        problems.add(
            ("the record %s has changed components since the last release; use a builder or a new"
                    + " type, or record its constructor as removed in api.txt")
                .formatted(name));
      }
    }
  }

  /** The comparison leaves these out as a whole. */
  private void checkChangedTypes() {
    Set<String> excluded = exclusions();
    for (String name : current.linesAfter("removed ").stream().filter(current::isApi).toList()) {
      List<String> present = members(current, name).stream().map(Member::name).toList();
      members(released, name).stream()
          .map(Member::name)
          .filter(it -> !present.contains(it) && !excluded.contains(it))
          .filter(it -> !it.matches(".*#(equals|hashCode)\\(.*"))
          .forEach(it -> problems.add(it + " is gone; restore it, or record it as removed"));
    }
  }

  /** Returns what is recorded as removed, and what was internal in the release or is so now. */
  private Set<String> exclusions() {
    Set<String> all = new TreeSet<>(current.linesAfter("removed "));
    for (String name : released.types.keySet()) {
      if (!released.isApi(name)) {
        // Excluding a class would also exclude the API that is nested in it.
        if (isVisible(released.types.get(name))
            && current.lines.contains(packageOf(name))
            && current.linesAfter(name + "$").isEmpty()) {
          all.add(name);
        }
        continue;
      }
      for (Member member : members(released, name)) {
        if (member.isInternal || !member.types.stream().allMatch(current::isApi)) {
          all.add(member.name);
        }
      }
      if (current.isApi(name)) {
        members(current, name).stream().filter(Member::isInternal).forEach(it -> all.add(it.name));
      }
    }
    return all;
  }

  private static List<Member> members(Version version, String name) {
    ClassModel type = version.types.get(name);
    List<Member> all = new ArrayList<>();
    type.fields().stream()
        .filter(field -> (field.flags().flagsMask() & VISIBLE) != 0)
        .forEach(field ->
            all.add(member(name + "#" + field.fieldName(), field, field.fieldType().toString())));
    for (MethodModel method : type.methods()) {
      if ((method.flags().flagsMask() & VISIBLE) != 0) {
        String own = method.methodName().toString().replace("<init>", constructor(name));
        String parameters =
            method.methodTypeSymbol().parameterList().stream()
                .map(ApiBoundary::nameOf)
                .collect(Collectors.joining(",", "(", ")"));
        Member member = member(name + "#" + own + parameters, method, method.methodType() + "");
        // The mark of a record's component reaches its accessor, but not the constructor.
        boolean hasMarkedComponent =
            method.methodName().equalsString("<init>")
                && type.methods().stream()
                    .filter(it -> components(version, name).contains(it.methodName().toString()))
                    .anyMatch(ApiBoundary::isMarked);
        all.add(new Member(member.name, member.types, member.isInternal || hasMarkedComponent));
      }
    }
    return all;
  }

  private static Member member(String name, AttributedElement element, String descriptor) {
    String signature =
        element.findAttribute(Attributes.signature()).map(it -> it.signature() + "").orElse("");
    List<String> types =
        OWN_TYPE
            .matcher(descriptor + signature)
            .results()
            .map(it -> it.group().replace('/', '.'))
            .toList();
    boolean isBridge =
        element instanceof MethodModel it && (it.flags().flagsMask() & ClassFile.ACC_BRIDGE) != 0;
    return new Member(name, types, isBridge || isMarked(element));
  }

  /** Returns their names; the comparison of the accessors finds a changed type. */
  private static List<String> components(Version version, String name) {
    return version.types.get(name).findAttribute(Attributes.record()).stream()
        .flatMap(it -> it.components().stream())
        .map(it -> it.name().toString())
        .toList();
  }

  private static boolean isMarked(AttributedElement element) {
    return element.findAttribute(Attributes.runtimeInvisibleAnnotations()).stream()
        .flatMap(it -> it.annotations().stream())
        .anyMatch(it -> it.classSymbol().displayName().equals("InternalApi"));
  }

  private static boolean isVisible(ClassModel type) {
    return (type.flags().flagsMask() & ClassFile.ACC_PUBLIC) != 0;
  }

  private static String nameOf(ClassDesc type) {
    if (type.isArray()) {
      return nameOf(type.componentType()) + "[]";
    }
    return (type.isPrimitive() ? "" : type.packageName() + ".") + type.displayName();
  }

  private static String packageOf(String name) {
    return name.substring(0, name.lastIndexOf('.'));
  }

  private static String constructor(String name) {
    return name.substring(name.lastIndexOf('.') + 1);
  }

  private static Version read(String list, String jars) throws IOException {
    Map<String, ClassModel> types = new TreeMap<>();
    for (String jar : jars.split(";")) {
      try (ZipFile zip = new ZipFile(jar)) {
        for (ZipEntry entry : zip.stream().toList()) {
          if (entry.getName().matches("dev/[\\w/$]*\\.class")) {
            ClassModel type = ClassFile.of().parse(zip.getInputStream(entry).readAllBytes());
            types.put(nameOf(type.thisClass().asSymbol()), type);
          }
        }
      }
    }
    return new Version(Files.readAllLines(Path.of(list)), types);
  }
}
