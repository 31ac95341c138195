/**
 * The unit of replication: an event in its envelope, identified by its dot, with everything that
 * other replicas need to order it, and a hash that binds the parts together.
 */
@NullMarked
package dev.converge.engine.event;

import org.jspecify.annotations.NullMarked;
