package dev.converge.node.http;

import java.util.List;

/** The kind of work that a route causes, which decides the limits that apply to it. */
enum Workload {
  /** Health checks, metrics and the requests of other nodes; never refused or delayed. */
  VITAL,
  /** Administration, which must work while the node is overloaded. */
  OPERATOR,
  /** Messages of devices; the gateway limits them within the sync protocol. */
  SYNC,
  /** Commands and reads of entities and conflicts. */
  ENTITY,
  /** Reads of entity histories and conflict lists, which read far more than they return. */
  ENTITY_SCAN,
  /** Operations and reads of the store. */
  STORE,
  /** Reads of the feed and of telemetry, which bypass entities. */
  JOURNAL_SCAN,
  /** Status, documentation and pages. */
  OTHER;

  private static final List<String> PROBES =
      List.of("/health/live", "/health/ready", MetricsRoutes.PATH);

  static Workload of(String pattern, Access access) {
    if (access == Access.NODE || PROBES.contains(pattern)) {
      return VITAL;
    }
    if (access == Access.OPERATE) {
      return OPERATOR;
    }
    if (pattern.equals(SyncRoutes.PATH)) {
      return SYNC;
    }
    if (pattern.equals("/v1/feed") || pattern.startsWith("/v1/telemetry/")) {
      return JOURNAL_SCAN;
    }
    if (pattern.startsWith("/v1/entities") || pattern.startsWith("/v1/conflicts")) {
      return pattern.equals("/v1/conflicts") || pattern.endsWith("/history") ? ENTITY_SCAN : ENTITY;
    }
    return pattern.startsWith("/v1/data") ? STORE : OTHER;
  }

  /** Returns whether the work queues at entities or the store. */
  boolean isForData() {
    return this == ENTITY || this == ENTITY_SCAN || this == STORE;
  }
}
