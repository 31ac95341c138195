package dev.converge.node.http.server;

import dev.converge.node.config.NodeConfig;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.admission.Connections;
import dev.converge.node.http.auth.AccessGuard;
import dev.converge.node.http.auth.StreamWatch;
import dev.converge.node.http.forwarding.Forwarding;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.load.CallerQuota;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * What the server shares with each {@link RouteGroup}.
 *
 * @param system the node's own actor system
 * @param rules applies the access rules to a request
 * @param watch ends a stream when its caller loses access
 * @param bytes the memory for request bodies
 * @param blocking for work that blocks on the database
 * @param forwarding sends the parts of a request to the hosts of their partitions
 */
public record RouteContext(
    ActorSystem<?> system,
    NodeConfig config,
    HostedTypes types,
    AccessGuard access,
    RuleCheck rules,
    Connections connections,
    StreamWatch watch,
    CallerQuota bytes,
    Executor blocking,
    Forwarding forwarding) {}
