package dev.converge.spring;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigOriginFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import com.typesafe.config.ConfigValueType;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.StringUtils;

/**
 * Turns the properties {@code converge.*} into a node's settings, by Spring's rules: earlier
 * sources win, a list comes whole from one source, placeholders are resolved. Checking them is left
 * to the node.
 */
final class SpringSettings {
  private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("converge");

  private final SettingNames names = new SettingNames();
  private final Environment environment;

  private SpringSettings(Environment environment) {
    this.environment = environment;
  }

  static Config of(Environment environment) {
    SpringSettings settings = new SpringSettings(environment);
    Config all = ConfigFactory.empty();
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source instanceof IterableConfigurationPropertySource iterable) {
        all = all.withFallback(settings.read(iterable));
      }
    }
    return all.withoutPath("converge.enabled");
  }

  private ConfigValue read(IterableConfigurationPropertySource source) {
    // CONVERGE_TOKEN or -Dconverge.log.level are meant for others, and are no mistakes.
    boolean isShared =
        source.getUnderlyingSource() instanceof PropertySource<?> it
            && (it instanceof SystemEnvironmentPropertySource
                || it.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME));
    Config said = ConfigFactory.empty();
    for (ConfigurationPropertyName name : source.filter(PREFIX::isAncestorOf)) {
      List<String> path = names.path(name);
      ConfigurationProperty property = source.getConfigurationProperty(name);
      if (property != null && (!isShared || names.isInKnownSection(path))) {
        said =
            said.withValue(
                ConfigUtil.joinPath(path),
                ConfigValueFactory.fromAnyRef(
                    value(path, property), String.valueOf(property.getOrigin())));
      }
    }
    return withLists(said.root());
  }

  private Object value(List<String> path, ConfigurationProperty property) {
    String text = environment.resolvePlaceholders(property.getValue().toString());
    if (names.hasType(path, ConfigValueType.LIST)) {
      return List.of(StringUtils.tokenizeToStringArray(text, ","));
    }
    return text.isEmpty() && names.hasType(path, ConfigValueType.OBJECT) ? Map.of() : text;
  }

  /** Replaces objects whose keys are indices by lists. */
  private static ConfigValue withLists(ConfigValue value) {
    if (!(value instanceof ConfigObject object) || object.isEmpty()) {
      return value;
    }
    ConfigObject converted = object;
    SortedMap<Integer, ConfigValue> elements = new TreeMap<>();
    for (Map.Entry<String, ConfigValue> entry : object.entrySet()) {
      ConfigValue child = withLists(entry.getValue());
      converted = converted.withValue(entry.getKey(), child);
      if (entry.getKey().matches("\\d{1,9}")) {
        elements.put(Integer.valueOf(entry.getKey()), child);
      }
    }
    return elements.size() == object.size()
        ? ConfigValueFactory.fromIterable(elements.values())
        : converted.withOrigin(ConfigOriginFactory.newSimple("the application's properties"));
  }
}
