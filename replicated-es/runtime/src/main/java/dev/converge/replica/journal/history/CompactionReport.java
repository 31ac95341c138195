package dev.converge.replica.journal.history;

import java.util.Optional;

/**
 * The result of one compaction step.
 *
 * @param entities the number of entities examined
 * @param compacted the number of entities from which rows were removed
 * @param rows the number of removed rows
 * @param withoutBase the number of entities with removable rows but no snapshot to replace them
 * @param damaged the number of entities skipped because of a damaged row
 * @param last the last entity examined, after which to resume; empty if there are no more
 */
public record CompactionReport(
    int entities, int compacted, long rows, int withoutBase, int damaged, Optional<String> last) {}
