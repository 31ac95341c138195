package dev.converge.node.http.entity;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.http.Access;
import dev.converge.node.http.Call;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.message.HttpResponse;
import dev.converge.node.http.server.RouteContext;
import dev.converge.node.http.server.RouteGroup;
import dev.converge.node.json.Json;
import dev.converge.node.schedule.ScheduleStatus;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** {@code /v1/schedules}: the last and the next run of each schedule that this node declares. */
public final class ScheduleRoutes implements RouteGroup {
  private final Supplier<CompletionStage<List<ScheduleStatus>>> schedules;

  public ScheduleRoutes(Supplier<CompletionStage<List<ScheduleStatus>>> schedules) {
    this.schedules = schedules;
  }

  @Override
  public void addTo(Router router, RouteContext context) {
    addTo(router);
  }

  public void addTo(Router router) {
    router.add("GET", "/v1/schedules", Access.OPERATE, this::list);
  }

  private CompletionStage<HttpResponse> list(Call call) {
    call.onlyQuery();
    return schedules
        .get()
        .thenApply(all -> {
          ObjectNode node = Json.object();
          ArrayNode list = node.putArray("schedules");
          for (ScheduleStatus one : all) {
            list.addObject()
                .put("name", one.name())
                .put("times", one.times())
                .put("lastRun", one.lastRun().map(Instant::toString).orElse(null))
                .put("lastFinished", one.lastFinished().map(Instant::toString).orElse(null))
                .put("nextRun", one.nextRun().toString());
          }
          return Responses.json(node);
        });
  }
}
