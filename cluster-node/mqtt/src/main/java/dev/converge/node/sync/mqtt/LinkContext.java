package dev.converge.node.sync.mqtt;

import dev.converge.edge.internal.mqtt.Topics;
import dev.converge.node.metrics.MqttMetrics;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.sync.gateway.Gateway;
import dev.converge.replica.threads.Scheduler;

/** The parts of a node that all its MQTT links use. */
record LinkContext(
    String node,
    Topics topics,
    Gateway gateway,
    TokenCheck tokens,
    int maxLinks,
    SyncMetrics sync,
    MqttMetrics mqtt,
    Scheduler scheduler) {}
