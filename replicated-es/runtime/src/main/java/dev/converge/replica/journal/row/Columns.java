package dev.converge.replica.journal.row;

/** The column lists with which rows are read and written. */
public final class Columns {
  /** The columns of {@code event_log}. */
  public static final String EVENT =
      "\"position\", \"persistence_id\", \"kind\", \"origin\", \"lsn\", \"hlc\", \"after\","
          + " \"crc\", \"event_payload\"";

  /** The columns of {@code event_log} without those that may be damaged or large. */
  public static final String KEYS =
      "\"position\", \"persistence_id\", \"kind\", \"origin\", \"lsn\", \"hlc\", NULL, NULL,"
          + " NULL";

  /** The columns of {@code message_log}. */
  public static final String MESSAGE =
      "\"persistence_id\", \"sequence_number\", \"crc\", \"event_payload\", \"event_ser_id\","
          + " \"event_ser_manifest\", \"adapter_manifest\", \"writer\", \"write_timestamp\"";

  private Columns() {}
}
