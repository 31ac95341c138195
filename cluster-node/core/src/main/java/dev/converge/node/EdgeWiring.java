package dev.converge.node;

import dev.converge.node.files.FileService;
import dev.converge.node.http.entity.EntityApi;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.sync.Edge;
import dev.converge.node.sync.UserGroups;
import dev.converge.pekko.Entities;
import dev.converge.pekko.NodeQuestions;
import dev.converge.pekko.memory.MemoryBudget;
import java.util.Optional;

/** The services for devices and users: the index of groups, and the gateway. */
final class EdgeWiring {
  final UserGroups groups;
  final Optional<Edge> edge;

  EdgeWiring(NodeBase node, AccessRules rules, Entities entities, Optional<FileService> files) {
    groups =
        new UserGroups(
            node.config(),
            node.partitions(),
            node.hosted(),
            rules,
            node.system().executionContext()::execute,
            node.ended());
    node.parts().add("groups", groups::close);
    edge =
        node.config().edge().enabled()
            ? Optional.of(
                new Edge(
                    node.config(),
                    node.partitions(),
                    new NodeQuestions(node.partitions()),
                    node.hosted(),
                    EntityApi.conflicts(entities),
                    node.metrics().sync(),
                    MemoryBudget.of(node.system().settings().config()),
                    node.system().executionContext()::execute,
                    node.ended(),
                    groups,
                    files.stream().mapToLong(it -> it.settings().maxSize()).findFirst(),
                    node.setup().wallMillis()))
            : Optional.empty();
    edge.ifPresent(gateway -> node.parts().add("edge", gateway::close));
  }
}
