package dev.converge.spring;

import dev.converge.node.ConvergeNode;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;

/** The health indicator for Spring Boot 4. */
record NodeHealth(ConvergeNode node) implements HealthIndicator {
  @Override
  public Health health() {
    HealthReport report = HealthReport.of(node);
    return Health.status(report.status()).withDetails(report.details()).build();
  }
}
