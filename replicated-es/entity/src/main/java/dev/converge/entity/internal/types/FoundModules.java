package dev.converge.entity.internal.types;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.entity.internal.value.DataFields;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Modules that the application has not given to a type, but has on its class path or in Pekko's
 * configuration. Adding a jar must not change stored data, so they handle only classes that have no
 * stored form without them. For the others, they may supply default values and give {@link
 * #advice}.
 */
public final class FoundModules extends Module {
  static final ObjectMapper PLAIN = new ObjectMapper();
  private static final Map<Class<?>, Boolean> NEEDS_MODULE = new ConcurrentHashMap<>();

  private final List<Module> modules;
  private volatile AnnotationIntrospector advice = AnnotationIntrospector.nopInstance();

  FoundModules(List<Module> modules) {
    this.modules = modules;
    if (!modules.isEmpty()) {
      new ObjectMapper().registerModule(this);
    }
  }

  /**
   * Creates a module by its class name. Returns empty if it is missing, or is one for another
   * version of Jackson, which programs that never needed it may well have.
   */
  public static Optional<Module> find(String name, @Nullable ClassLoader loader) {
    try {
      Class<?> type = Class.forName(name, true, loader);
      Module module =
          (Module)
              (Modifier.isFinal(type.getModifiers()) && type.getConstructors().length == 0
                  ? Class.forName(name + "$", true, loader).getField("MODULE$").get(null)
                  : type.getConstructor().newInstance());
      new ObjectMapper().registerModule(module);
      return Optional.of(module);
    } catch (Exception | LinkageError unusable) { // Scala does not declare exceptions
      return Optional.empty();
    }
  }

  boolean isEmpty() {
    return modules.isEmpty();
  }

  /** Returns what the modules know about classes, such as the names of Kotlin's parameters. */
  AnnotationIntrospector advice() {
    return advice;
  }

  @Override
  public String getModuleName() {
    return "converge-found-modules";
  }

  @Override
  public Version version() {
    return Version.unknownVersion();
  }

  @Override
  public void setupModule(SetupContext context) {
    boolean isFirst = advice == AnnotationIntrospector.nopInstance();
    for (Module module : modules) {
      boolean knowsDefaults = module.getClass().getName().equals(Language.KOTLIN.moduleClass);
      InvocationHandler filter =
          (proxy, method, arguments) -> {
            String name = method.getName();
            if (name.matches("add(Key)?(Des|S)erializers")) {
              Object handlers = arguments[0];
              return invoke(method, context, restricted(method.getParameterTypes()[0], handlers));
            } else if (isFirst && name.endsWith("AnnotationIntrospector") && arguments != null) {
              advice = AnnotationIntrospector.pair((AnnotationIntrospector) arguments[0], advice);
            }
            boolean isHarmless =
                method.getReturnType() != void.class
                    || name.equals("addTypeModifier")
                    || (name.equals("addValueInstantiators") && knowsDefaults)
                    || (name.equals("setMixInAnnotations") && needsModule((Class<?>) arguments[0]));
            return isHarmless ? invoke(method, context, arguments) : null;
          };
      module.setupModule(proxy(SetupContext.class, filter));
    }
  }

  /** Hides the serializers or deserializers of all classes that do not need them. */
  private static Object restricted(Class<?> kind, Object handlers) {
    return proxy(
        kind,
        (proxy, method, arguments) -> {
          for (Object argument : method.getName().startsWith("find") ? arguments : new Object[0]) {
            Object type = argument instanceof JavaType it ? it.getRawClass() : argument;
            if (type instanceof Class<?> raw && !needsModule(raw)) {
              return null;
            }
          }
          return invoke(method, handlers, arguments);
        });
  }

  private static boolean needsModule(Class<?> type) {
    return NEEDS_MODULE.computeIfAbsent(
        type,
        it -> {
          if (it.isPrimitive() || it.isArray() || it.isEnum() || it.getName().startsWith("java.")) {
            return false;
          } else if (DataFields.isOfLibrary(it)) {
            return true;
          }
          BeanDescription bean =
              PLAIN.getDeserializationConfig().introspect(PLAIN.constructType(it));
          AnnotationIntrospector none = AnnotationIntrospector.nopInstance();
          Obstacles.Obstacle obstacle = Obstacles.of(PLAIN, bean.getType(), "");
          // Jackson may reject only a part, for which there is a convention.
          boolean hasCreator = bean.isRecordType() || bean.findDefaultConstructor() != null;
          return obstacle != null
              && (bean.getType().isAbstract()
                  ? Subtypes.of(bean, none, true).isEmpty()
                  : !hasCreator && !Constructors.of(bean, none).isPresent());
        });
  }

  private static <T> T proxy(Class<T> kind, InvocationHandler handler) {
    return kind.cast(Proxy.newProxyInstance(kind.getClassLoader(), new Class<?>[] {kind}, handler));
  }

  private static @Nullable Object invoke(Method method, Object target, Object... arguments)
      throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getTargetException();
    }
  }
}
