package dev.converge.replica.sql;

/**
 * The parts of a table definition that differ between the supported databases.
 *
 * @param rowKey a 64-bit integer that is the table's only primary key column
 * @param persistenceId the column {@code "persistence_id"}: at most 600 characters
 * @param shortBinary at most 8,000 bytes
 * @param binary any number of bytes
 * @param byKey a suffix for a table definition that clusters its rows by primary key
 */
public record ColumnTypes(
    String rowKey, String persistenceId, String shortBinary, String binary, String byKey) {}
