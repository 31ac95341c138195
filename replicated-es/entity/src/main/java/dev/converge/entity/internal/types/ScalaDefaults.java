package dev.converge.entity.internal.types;

import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.deser.impl.PropertyValueBuffer;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;

/**
 * Gives the absent parameters of a Scala class their default values. Scala's module would also
 * replace a stored null or {@code None}, and thereby change the meaning of an event.
 */
@SuppressWarnings("serial") // a mapper is never serialized
public final class ScalaDefaults extends ValueInstantiator.Delegating {
  private static final String PREFIX = "$lessinit$greater$default$";

  private final Map<Integer, Method> defaults;

  private ScalaDefaults(ValueInstantiator plain, Map<Integer, Method> defaults) {
    super(plain);
    this.defaults = defaults;
  }

  static ValueInstantiator addedTo(ValueInstantiator plain, Class<?> type) {
    Map<Integer, Method> defaults = of(type);
    return defaults.isEmpty() ? plain : new ScalaDefaults(plain, defaults);
  }

  /**
   * Returns the methods of a class's companion that compute defaults, by their parameter's index.
   */
  public static Map<Integer, Method> of(Class<?> type) {
    Map<Integer, Method> defaults = new HashMap<>();
    try {
      for (Method it :
          Class.forName(type.getName() + "$", false, type.getClassLoader()).getMethods()) {
        if (it.getName().startsWith(PREFIX) && it.getParameterCount() == 0) {
          defaults.put(Integer.parseInt(it.getName().substring(PREFIX.length())) - 1, it);
        }
      }
    } catch (ClassNotFoundException hasNoCompanion) {
      // Then it has no defaults.
    }
    return defaults;
  }

  @Override
  public Object createFromObjectWith(
      DeserializationContext context, SettableBeanProperty[] parameters, PropertyValueBuffer given)
      throws IOException {
    for (SettableBeanProperty parameter : parameters) {
      Method method = defaults.get(parameter.getCreatorIndex());
      if (method != null && !given.hasParameter(parameter)) {
        try {
          Object companion = method.getDeclaringClass().getField("MODULE$").get(null);
          given.assignParameter(parameter, method.invoke(companion));
        } catch (ReflectiveOperationException e) {
          return context.handleInstantiationProblem(getValueClass(), null, e);
        }
      }
    }
    return super.createFromObjectWith(context, parameters, given);
  }
}
