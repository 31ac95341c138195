package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WorkloadTest {
  @ParameterizedTest
  @CsvSource({
    "/metrics, READ, METRICS",
    "/health/ready, OPEN, VITAL",
    "/v1/internal/topology, NODE, VITAL",
    "/v1/entities/{type}/{id}/erase, OPERATE, OPERATOR",
    "/v1/entities/{type}/{id}, WRITE, ENTITY",
    "/v1/entities/{type}/{id}/history, READ, ENTITY_SCAN",
    "/v1/entities/{type}/{id}/past, READ, ENTITY_SCAN",
    "/v1/entities/{type}, READ, ENTITY_LIST",
    "/v1/conflicts, READ, ENTITY_SCAN",
    "/v1/data/{key}, WRITE, STORE",
    "/v1/data, READ, STORE_SCAN",
    "/v1/data/{key}/changes, READ, CHANGES",
    "/v1/entities/{type}/{id}/changes, READ, CHANGES",
    "/v1/feed, READ, JOURNAL_SCAN",
    "/v1/sync, READ, SYNC",
    "/v1/status, READ, OTHER"
  })
  void aRouteHasOneWorkload(String pattern, Access access, Workload expected) {
    assertThat(Workload.of("GET", pattern, access)).isEqualTo(expected);
  }
}
