package dev.converge.node.http;

/** The kind of work that a route causes, which decides the limits that apply to it. */
public enum Workload {
  /** Health checks and the requests of other nodes; never refused or delayed. */
  VITAL,
  /** Scrapes; never refused, but expensive enough to wait behind the caller's other scrapes. */
  METRICS,
  /** Administration, which must work while the node is overloaded. */
  OPERATOR,
  /** Messages of devices; the gateway limits them within the sync protocol. */
  SYNC,
  /** Commands and reads of entities and conflicts. */
  ENTITY,
  /** Reads of entity histories and conflict lists, which read far more than they return. */
  ENTITY_SCAN,
  /** Lists of entities, which are scans if they return states or query an index. */
  ENTITY_LIST,
  /** Operations and reads of the store. */
  STORE,
  /** Lists of keys, which hold a page of entries until it is rendered. */
  STORE_SCAN,
  /** Streams of one entity's or key's changes, which have limits of their own. */
  CHANGES,
  /** Reads of the feed and of telemetry, which bypass entities. */
  JOURNAL_SCAN,
  /** Status, documentation and pages. */
  OTHER;

  static Workload of(String method, String pattern, Access access) {
    if (access == Access.NODE || pattern.startsWith("/health/")) {
      return VITAL;
    }
    if (pattern.equals(RoutePaths.METRICS)) {
      return METRICS;
    }
    if (access == Access.OPERATE) {
      return OPERATOR;
    }
    if (pattern.equals(RoutePaths.SYNC)) {
      return SYNC;
    }
    if (pattern.equals("/v1/feed") || pattern.startsWith("/v1/telemetry/")) {
      return JOURNAL_SCAN;
    }
    if (pattern.endsWith("/changes")) {
      return CHANGES;
    }
    if ((pattern.equals("/v1/entities/{type}") && method.equals("GET"))
        || pattern.equals("/v1/aggregates/{type}")) {
      return ENTITY_LIST;
    }
    if (pattern.equals(RoutePaths.BATCH)) {
      return ENTITY;
    }
    if (pattern.startsWith("/v1/entities") || pattern.startsWith("/v1/conflicts")) {
      boolean isOfPast = pattern.endsWith("/history") || pattern.endsWith("/past");
      return isOfPast || pattern.equals("/v1/conflicts") ? ENTITY_SCAN : ENTITY;
    }
    if (pattern.startsWith(RoutePaths.PUBLIC)) {
      return pattern.endsWith("/children") ? ENTITY_SCAN : ENTITY;
    }
    if (pattern.equals("/v1/data") && method.equals("GET")) {
      return STORE_SCAN;
    }
    return pattern.startsWith("/v1/data") ? STORE : OTHER;
  }

  /** Returns whether the request is served however overloaded the node is. */
  public boolean isNeverRefused() {
    return this == VITAL || this == METRICS;
  }

  /** Returns whether a small request only starts its work, so that a connection's thread can. */
  public boolean isQuick() {
    return this == ENTITY || this == STORE || this == SYNC;
  }

  /** Returns whether the work queues at entities or the store. */
  public boolean isForData() {
    return isForEntities() || this == STORE || this == STORE_SCAN;
  }

  public boolean isForEntities() {
    return this == ENTITY || this == ENTITY_SCAN || this == ENTITY_LIST;
  }
}
