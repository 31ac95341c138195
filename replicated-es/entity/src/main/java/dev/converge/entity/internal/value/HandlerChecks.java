package dev.converge.entity.internal.value;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;

/**
 * Selects the events of one entity type whose handler runs again, and keeps the findings.
 * Thread-safe.
 */
public final class HandlerChecks {
  private static final int FIRST = 8;
  private static final int INTERVAL = 1_000;
  private static final int MAX_FINDINGS = 20;

  private final Map<Class<?>, AtomicLong> counts = new ConcurrentHashMap<>();
  private final Map<String, String> findings = new ConcurrentHashMap<>();
  private final Set<String> warnings = ConcurrentHashMap.newKeySet();

  boolean isDue(Object event) {
    long count = counts.computeIfAbsent(event.getClass(), it -> new AtomicLong()).getAndIncrement();
    return count < FIRST || count % INTERVAL == 0;
  }

  /** Records a finding with the first entity that shows it; returns whether it is new. */
  public boolean add(String finding, String entity) {
    return findings.size() < MAX_FINDINGS && findings.putIfAbsent(finding, entity) == null;
  }

  /** Records a warning; returns whether it is new. */
  public boolean warn(String warning) {
    return warnings.size() < MAX_FINDINGS && warnings.add(warning);
  }

  public Set<String> warnings() {
    return Set.copyOf(warnings);
  }

  /** Calls an action with each finding and its entity. */
  public void forEach(BiConsumer<String, String> action) {
    findings.forEach(action);
  }
}
