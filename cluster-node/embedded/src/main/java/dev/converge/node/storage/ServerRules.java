package dev.converge.node.storage;

import dev.converge.replica.journal.BaseSchema;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.partition.PartitionLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * What a node or a worker requires of one of its database servers. A finding is an error only if
 * the start would certainly fail, so that the check stops no installation that works.
 *
 * @param index the server's position among the {@code servers} that are configured
 * @param isNew whether this is the first start, which creates tables on every server
 */
record ServerRules(
    DatabaseAddress server,
    int index,
    int servers,
    PartitionLayout layout,
    boolean isWorker,
    boolean isNew) {

  List<Finding> apply(ServerFacts facts) {
    List<Finding> findings = new ArrayList<>();
    if (facts.isReadOnly()) {
      // A worker can wait for a promotion.
      findings.add(
          finding(
              isNew || !isWorker,
              "the server is read-only, probably a standby; promote it, list all hosts in the URL"
                  + " (jdbc:postgresql://a,b/name), or turn default_transaction_read_only off"));
    } else if (!facts.hasTimeline()) {
      findings.add(
          warning(
              "the user %s cannot read the server's timeline, so a failover or a restore cannot be"
                  + " told from a restart; run GRANT EXECUTE ON FUNCTION pg_control_system(),"
                  + " pg_current_wal_lsn(), pg_walfile_name(pg_lsn) TO %<s",
              facts.user()));
    }
    addPrivileges(facts, findings);
    addDurability(facts, findings);
    int needed = isWorker ? (index == 0 ? 16 : 14) : (layout.isPartitioned() ? 17 : 15);
    ServerFacts.ConnectionLimit limit = facts.limit();
    if (!facts.isPooled() && limit.free() < needed) {
      findings.add(
          warning(
              "%s is %s, which leaves %s connections free, but each %s opens up to %s; raise it",
              limit.name(), limit.value(), limit.free(), isWorker ? "worker" : "node", needed));
    }
    return findings;
  }

  private void addPrivileges(ServerFacts facts, List<Finding> findings) {
    String named = BaseSchema.named(server);
    // Only the first database must have its base schema already.
    boolean createsBase = index > 0 && named != null && !facts.schemas().contains(named);
    if (facts.schema() == null && !createsBase) {
      String wanted = Objects.requireNonNullElse(named, "public");
      findings.add(
          finding(
              isNew || index == 0,
              facts.schemas().contains(wanted)
                  ? "the user %2$s cannot use the schema %1$s; run GRANT USAGE, CREATE ON SCHEMA"
                      + " %1$s TO %2$s, and check currentSchema in the URL"
                  : "the schema %1$s does not exist; run CREATE SCHEMA %1$s AUTHORIZATION %2$s, or"
                      + " correct currentSchema in the URL",
              Sql.quoted(wanted),
              facts.user()));
    } else if (!facts.createsTables() && !createsBase) {
      findings.add(
          finding(
              isNew,
              "the user %2$s cannot create tables; run GRANT CREATE ON SCHEMA %1$s TO %2$s",
              Sql.quoted(Objects.requireNonNull(facts.schema())),
              facts.user()));
    }
    if (!facts.createsSchemas()) {
      boolean isFatal = isNew && (createsBase || !facts.schemas().containsAll(schemas(facts)));
      findings.add(
          finding(
              isFatal,
              "the user %s cannot create schemas, which %s needs; run GRANT CREATE ON DATABASE %s TO"
                  + " %1$s",
              facts.user(),
              isFatal ? "the first start" : "the recovery from lost commits",
              facts.database()));
    }
    if (!facts.forbidden().isEmpty()) {
      findings.add(
          warning(
              "the user %s cannot write the tables in %s, as after a restore by another user; make"
                  + " it the owner of these schemas and their tables (ALTER ... OWNER TO %1$s)",
              facts.user(), String.join(", ", facts.forbidden())));
    }
  }

  /** Returns the schemas that the first start needs on this server, beside the base schema. */
  private List<String> schemas(ServerFacts facts) {
    List<String> names = new ArrayList<>();
    if (layout.isPartitioned()) {
      IntStream.range(0, layout.count())
          .filter(number -> number % servers == index)
          .forEach(number -> names.add(Sql.schemaOf(server, layout.id(number), "")));
    }
    if (isWorker && index == 0) {
      names.add(facts.schema() + "_actors");
    }
    return names;
  }

  private void addDurability(ServerFacts facts, List<Finding> findings) {
    for (String setting : facts.disabled()) {
      findings.add(
          warning(
              "%s is off, so a power failure can corrupt the database and lose acknowledged"
                  + " writes; set %<s = on, unless the provider's storage makes it unnecessary",
              setting));
    }
    if (facts.skipsStandbys()) {
      findings.add(
          warning(
              "synchronous_commit is local, so commits do not wait for the synchronous standbys and"
                  + " a failover can lose them; run ALTER ROLE %s SET synchronous_commit = on",
              facts.user()));
    }
  }

  private Finding warning(String format, Object... values) {
    return finding(false, format, values);
  }

  @SuppressWarnings("AnnotateFormatMethod") // the annotation is not on the class path
  private Finding finding(boolean isFatal, String format, Object... values) {
    return new Finding(
        isFatal ? Finding.Kind.ERROR : Finding.Kind.WARNING,
        ServerUrl.shown(server.url()) + ": " + String.format(format, values));
  }
}
