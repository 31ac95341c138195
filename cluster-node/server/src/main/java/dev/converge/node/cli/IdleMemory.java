package dev.converge.node.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.VMOption;
import dev.converge.replica.threads.ThreadScheduler;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import javax.management.JMException;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Returns unused memory to the operating system after each period of work. The JVM's own options
 * for this also apply under load, where they shrink the heap again and again, or trace a large heap
 * for as long as the node is idle. So they are set for a moment only.
 */
final class IdleMemory {
  private static final Logger LOG = LoggerFactory.getLogger(IdleMemory.class);

  private static final Duration TICK = Duration.ofSeconds(10);

  /** A tick is idle if the process has used less than a tenth of a processor. */
  private static final Duration IDLE_CPU = TICK.dividedBy(10);

  private static final long FIRST_DUE_TICK = 3;

  /** A heap with more in use is collected concurrently, because a pause would be too long. */
  private static final long MAX_COMPACTED_BYTES = 256 << 20;

  /** The options that are changed at present, with their usual values. */
  private final Map<String, String> usual = new HashMap<>();

  /** When memory is returned: soon, and again once the idle entities have been evicted. */
  private final List<Long> dueTicks;

  private Duration lastCpu = Duration.ZERO;
  private long idleTicks;

  IdleMemory(Duration entityIdleTime) {
    // The sweep that evicts an entity comes up to half the idle time late.
    long evicted =
        entityIdleTime.multipliedBy(3).dividedBy(2).plus(TICK).minusNanos(1).dividedBy(TICK);
    dueTicks = List.of(FIRST_DUE_TICK, Math.max(FIRST_DUE_TICK, evicted));
  }

  /** Watches this process for as long as it runs. */
  static void watch(Duration entityIdleTime) {
    IdleMemory memory = new IdleMemory(entityIdleTime);
    new ThreadScheduler("converge-idle-memory", 1, new CompletableFuture<>())
        .repeat(TICK, TICK, memory::tick);
  }

  private void tick() {
    try {
      if (!usual.isEmpty()) {
        restoreOptions();
        trimNativeHeap();
      }
      if (ProcessHandle.current().info().totalCpuDuration().filter(this::isDue).isPresent()) {
        shrinkHeap();
      }
    } catch (IllegalArgumentException | JMException | LinkageError e) {
      LOG.debug("this JVM cannot return unused memory", e);
    }
  }

  /** Takes the process's CPU time at a tick, and returns whether memory is to be returned now. */
  boolean isDue(Duration cpu) {
    boolean isIdle = cpu.minus(lastCpu).compareTo(IDLE_CPU) < 0;
    lastCpu = cpu;
    // The collection's own CPU time, in the tick after it, does not count as work.
    idleTicks = isIdle || dueTicks.contains(idleTicks) ? idleTicks + 1 : 0;
    return dueTicks.contains(idleTicks);
  }

  private void shrinkHeap() {
    Runtime runtime = Runtime.getRuntime();
    if (runtime.totalMemory() <= Long.parseLong(jvm().getVMOption("MinHeapSize").getValue())) {
      return; // the operator has fixed the size with -Xms
    }
    change("MinHeapFreeRatio", "10");
    change("MaxHeapFreeRatio", "30");
    if (runtime.totalMemory() - runtime.freeMemory() <= MAX_COMPACTED_BYTES) {
      System.gc();
    } else {
      change("G1PeriodicGCInterval", Long.toString(TICK.toMillis() / 2));
    }
  }

  /** Changes an option until the next tick, unless the operator has set it. */
  private void change(String name, String value) {
    VMOption option = jvm().getVMOption(name);
    VMOption.Origin origin = option.getOrigin();
    if (origin == VMOption.Origin.DEFAULT || origin == VMOption.Origin.MANAGEMENT) {
      jvm().setVMOption(name, value);
      usual.put(name, option.getValue());
    }
  }

  private void restoreOptions() {
    // In this order, because the JVM refuses a minimum above the maximum.
    for (String name : List.of("G1PeriodicGCInterval", "MaxHeapFreeRatio", "MinHeapFreeRatio")) {
      String value = usual.remove(name);
      if (value != null) {
        jvm().setVMOption(name, value);
      }
    }
  }

  /** Releases what the JIT compilers and SQLite have freed, which the C library otherwise keeps. */
  private static void trimNativeHeap() throws JMException {
    ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
    ManagementFactory.getPlatformMBeanServer().invoke(commands, "systemTrimNativeHeap", null, null);
  }

  private static HotSpotDiagnosticMXBean jvm() {
    return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
  }
}
