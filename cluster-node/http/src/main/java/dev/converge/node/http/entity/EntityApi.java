package dev.converge.node.http.entity;

import dev.converge.node.history.ConflictFormat;
import dev.converge.node.http.HostedAt;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Router;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.http.server.RouteContext;
import dev.converge.node.http.server.RouteGroup;
import dev.converge.node.index.internal.IndexService;
import dev.converge.pekko.Entities;
import dev.converge.replica.Partitions;
import dev.converge.replica.entity.ChangeReceiver;
import dev.converge.replica.entity.LocalRef;
import dev.converge.replica.journal.JournalDatabase;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The routes of entities, their conflicts, hooks, feed and types. */
public final class EntityApi implements RouteGroup {
  private final Entities entities;
  private final Partitions partitions;
  private final IndexService indexes;
  private final List<ChangeReceiver> webhooks;

  /** Serves {@code entities}, and exports their histories from the journals of their partitions. */
  public EntityApi(
      Entities entities,
      Partitions partitions,
      IndexService indexes,
      List<? extends ChangeReceiver> webhooks) {
    this.webhooks = List.copyOf(webhooks);
    this.entities = entities;
    this.partitions = partitions;
    this.indexes = indexes;
  }

  /** Returns conflicts and decisions in the format of this API, for devices. */
  public static ConflictFormat conflicts(Entities entities) {
    return ConflictChoice.forDevices(new EntityJson(entities.names()));
  }

  @Override
  public void addTo(Router router, RouteContext context) {
    EntityHost host = EntityHost.of(entities);
    HostedTypes types = context.types();
    RuleCheck rules = context.rules();
    HistoryExport export =
        new HistoryExport(
            id -> {
              JournalDatabase journal = partitions.of(id).database();
              LocalRef.requireConfirmed(journal);
              return journal::entityRows;
            },
            context.blocking());
    new EntityRoutes(host, types, rules, Optional.of(export), context.blocking())
        .addTo(router, context.forwarding());
    new ListRoutes(host, ListHost.of(entities, indexes), types, rules, context.blocking())
        .addTo(router);
    Set<String> linked = context.access().publicTypes();
    if (!linked.isEmpty()) {
      ListHost lists = ListHost.of(entities, indexes);
      PublicTexts texts =
          new PublicTexts(context.access().publicRichText(), lists, types, rules.rules());
      new PublicRoutes(host, lists, types, rules, texts)
          .addTo(router, HostedAt.entity(partitions.layout()));
    }
    new ReclaimRoute(entities, context.blocking()).addTo(router);
    new ReaderRoutes(host, types, rules, linked).addTo(router);
    new ConflictRoutes(host, types, rules).addTo(router, partitions.layout());
    new HookRoutes(entities.hooks(), entities.names(), FeedHost.of(entities)::heldBackBy)
        .addTo(router, context.forwarding().isEnabled() ? context.blocking() : Runnable::run);
    new FeedRoutes(FeedHost.of(entities), types, entities.names()).addTo(router);
    new TypeRoutes(types, rules.rules(), webhooks).addTo(router);
  }
}
