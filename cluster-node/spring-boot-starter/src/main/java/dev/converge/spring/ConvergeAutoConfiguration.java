package dev.converge.spring;

import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.entity.HostedType;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.store.DistributedData;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;

/**
 * Starts a node from the {@code converge.*} properties, and stops it after the beans that depend on
 * it. {@link EntityType} beans are hosted by the node; {@link HostedType} beans are also served
 * over its HTTP API. It runs the {@link Schedule} beans.
 */
@AutoConfiguration
@ConditionalOnBooleanProperty(name = "converge.enabled", matchIfMissing = true)
public final class ConvergeAutoConfiguration {
  /** Never lazy: peers need the node whether or not a bean does. */
  @Bean
  @Lazy(false)
  @ConditionalOnMissingBean
  ConvergeNode convergeNode(
      Environment environment,
      ObjectProvider<EntityType<?, ?, ?>> hosted,
      ObjectProvider<HostedType<?, ?, ?>> served,
      ObjectProvider<Schedule> schedules)
      throws InvalidConfigException, StartupException {
    NodeBuilder builder = ConvergeNode.builder(ConfigLoader.load(SpringSettings.of(environment)));
    hosted.orderedStream().forEach(builder::host);
    served.orderedStream().forEach(builder::serve);
    schedules.orderedStream().forEach(builder::schedule);
    return builder.start();
  }

  @Bean
  Entities convergeEntities(ConvergeNode node) {
    return node.entities();
  }

  /** Without a destroy method, as the node closes its store. */
  @Bean(destroyMethod = "")
  DistributedData convergeStore(ConvergeNode node) {
    return node.store();
  }

  /**
   * Reports a node that has ended, which only a restart of the application mends. Waits until Boot
   * has declared the application live, as that would overwrite the report.
   */
  @Bean
  ApplicationListener<ApplicationReadyEvent> convergeLiveness(ConvergeNode node) {
    return ready ->
        CompletableFuture.anyOf(
                node.over().toCompletableFuture(), node.terminated().toCompletableFuture())
            .whenComplete((_, _) -> {
              if (!ready.getApplicationContext().isClosed()) {
                AvailabilityChangeEvent.publish(
                    ready.getApplicationContext(), LivenessState.BROKEN);
              }
            });
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(HealthIndicator.class)
  static class WithHealth {
    @Bean
    @ConditionalOnEnabledHealthIndicator("converge")
    @ConditionalOnMissingBean(name = "convergeHealthIndicator")
    NodeHealth convergeHealthIndicator(ConvergeNode node) {
      return new NodeHealth(node);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(name = Boot3Health.INDICATOR)
  static class WithBoot3Health {
    @Bean
    @Conditional(Boot3Health.IsEnabled.class)
    @ConditionalOnMissingBean(name = "convergeHealthIndicator")
    static Boot3Health convergeHealthIndicator(ObjectProvider<ConvergeNode> node) {
      return new Boot3Health(node);
    }
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass(MeterBinder.class)
  static class WithMeters {
    @Bean
    NodeMeters convergeMeters(ConvergeNode node) {
      return new NodeMeters(node::metrics);
    }
  }
}
