package dev.converge.node.cli.probe;

import java.util.List;

/**
 * The outcome of one round of a probe.
 *
 * @param isHealthy whether everything happened within the limit
 * @param lines the report for people
 */
record ProbeRound(boolean isHealthy, List<String> lines) {
  /** A probe that can make rounds. */
  interface Source {
    ProbeRound next() throws InterruptedException;
  }
}
