/**
 * Cluster membership of a node. A node outlives its cluster system: {@link
 * dev.converge.node.cluster.ClusterRuntime} owns the ActorSystem in which Pekko Cluster runs, and
 * replaces it when two clusters must merge. Most code needs only {@code ClusterRuntime} and {@link
 * dev.converge.node.cluster.ClusterListener}. The decision logic is in {@link
 * dev.converge.node.cluster.topology}.
 */
@NullMarked
package dev.converge.node.cluster;

import org.jspecify.annotations.NullMarked;
