package dev.converge.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.schedule.ScheduleStatus;
import dev.converge.node.schedule.Times;
import dev.converge.node.store.DistributedData;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityType;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

@Tag("integration")
class ConvergeAutoConfigurationTest {
  private final ApplicationContextRunner bare =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(ConvergeAutoConfiguration.class));

  private ApplicationContextRunner application(Path data) {
    int port = FreePorts.row(2, new Random());
    return bare.withPropertyValues(
        "converge.node.name=a",
        "converge.node.data-dir=" + data,
        "converge.http.port=" + port,
        "converge.remote.port=" + (port + 1));
  }

  @Test
  void hostsTypeAndScheduleBeansAndStopsWithTheContextWithoutActuator(@TempDir Path data) {
    var counter = new CounterType().type();
    var own = new EntityType<>("own", counter.events(), counter.factory());
    CompletableFuture<Void> stopped = new CompletableFuture<>();
    application(data)
        .withClassLoader(new FilteredClassLoader(HealthIndicator.class, MeterBinder.class))
        .withBean(EntityType.class, () -> own)
        .withBean(
            Schedule.class,
            () ->
                Schedule.of(
                    "report", Times.daily(ZoneOffset.UTC, LocalTime.NOON), (_, _) -> stopped))
        .run(context -> {
          assertThat(context)
              .hasSingleBean(DistributedData.class)
              .doesNotHaveBean(NodeHealth.class)
              .doesNotHaveBean(NodeMeters.class);
          assertThat(
                  context
                      .getBean(Entities.class)
                      .get(own, "x")
                      .get()
                      .toCompletableFuture()
                      .join()
                      .state())
              .isZero();
          ConvergeNode node = context.getBean(ConvergeNode.class);
          assertThat(node.types()).noneMatch(served -> served.type().equals(own));
          assertThat(node.schedules().toCompletableFuture().join())
              .map(ScheduleStatus::name)
              .containsExactly("report");
          node.terminated().thenAccept(stopped::complete);
        });
    assertThat(stopped).isCompleted();
  }

  @Test
  void aNodeThatFailsIsDownAndBreaksLiveness(@TempDir Path data) {
    application(data)
        .withBean(ApplicationAvailabilityBean.class)
        .run(context -> {
          context.publishEvent(
              new ApplicationReadyEvent(
                  new SpringApplication(),
                  new String[0],
                  context.getSourceApplicationContext(),
                  Duration.ZERO));
          AvailabilityChangeEvent.publish(context, LivenessState.CORRECT);
          NodeHealth health = context.getBean(NodeHealth.class);
          assertThat(health.health().getStatus()).isEqualTo(Status.UP);
          assertThat(health.health().getDetails()).doesNotContainKey("region");

          context.getBean(ConvergeNode.class).system().terminate();
          await()
              .atMost(Duration.ofSeconds(90))
              .until(() ->
                  context.getBean(ApplicationAvailabilityBean.class).getLivenessState()
                      == LivenessState.BROKEN);
          assertThat(health.health().getStatus()).isEqualTo(Status.DOWN);
          assertThat(health.health().getDetails().toString()).contains("cannot continue");
        });
  }

  @Test
  void aClosedPartitionIsADetailOfANodeThatIsUp(@TempDir Path data) throws IOException {
    ApplicationContextRunner partitioned =
        application(data).withPropertyValues("converge.partitions.count=2");
    partitioned.run(context ->
        assertThat(context.getBean(NodeHealth.class).health().getDetails())
            .doesNotContainKey("unavailablePartitions"));
    Files.move(data.resolve("partitions/1"), data.resolve("aside"));

    partitioned.run(context -> {
      NodeHealth health = context.getBean(NodeHealth.class);
      assertThat(health.health().getStatus()).isEqualTo(Status.UP);
      assertThat(health.health().getDetails()).containsEntry("unavailablePartitions", List.of(1));
    });
  }

  @Test
  void saysWhatIsMissingUnlessItIsSwitchedOff() {
    bare.run(context ->
        assertThat(
                new StartFailureAnalyzer()
                    .analyze(Objects.requireNonNull(context.getStartupFailure())))
            .extracting(FailureAnalysis::getDescription)
            .asString()
            .contains("converge.node.name"));
    bare.withPropertyValues("converge.enabled=false")
        .run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(ConvergeNode.class));
  }

  @Test
  void noLibraryConfiguresLogging() {
    assertThat(ConvergeNode.class.getResource("/logback.xml")).isNull();
  }
}
