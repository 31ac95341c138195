package dev.converge.spring;

import dev.converge.node.ConvergeNode;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.FactoryBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/**
 * The factory of the health indicator for Spring Boot 3. It uses reflection, because this module is
 * compiled against Boot 4, which has moved those classes.
 *
 * @param node a provider, because Spring creates a factory early to learn its type
 */
record Boot3Health(ObjectProvider<ConvergeNode> node) implements FactoryBean<Object> {
  static final String INDICATOR = "org.springframework.boot.actuate.health.HealthIndicator";

  /** The equivalent of {@code @ConditionalOnEnabledHealthIndicator}, which has moved too. */
  static final class IsEnabled implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      Environment settings = context.getEnvironment();
      return settings.getProperty(
          "management.health.converge.enabled",
          Boolean.class,
          settings.getProperty("management.health.defaults.enabled", Boolean.class, true));
    }
  }

  @Override
  public Class<?> getObjectType() {
    return ClassUtils.resolveClassName(INDICATOR, Boot3Health.class.getClassLoader());
  }

  @Override
  public Object getObject() {
    Class<?> type = getObjectType();
    return Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this::invoke);
  }

  private Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws Throwable {
    return switch (method.getName()) {
      case "health" -> health(method.getReturnType());
      case "equals" -> proxy == Objects.requireNonNull(arguments)[0];
      case "hashCode", "toString" -> method.invoke(this);
      default -> InvocationHandler.invokeDefault(proxy, method, arguments);
    };
  }

  private Object health(Class<?> type) throws ReflectiveOperationException {
    HealthReport report = HealthReport.of(node.getObject());
    Object builder = type.getMethod("status", String.class).invoke(null, report.status());
    builder.getClass().getMethod("withDetails", Map.class).invoke(builder, report.details());
    return builder.getClass().getMethod("build").invoke(builder);
  }
}
