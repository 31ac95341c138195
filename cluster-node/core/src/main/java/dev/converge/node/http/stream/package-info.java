/** Subscriptions to entities and store keys over one connection. */
@NullMarked
package dev.converge.node.http.stream;

import org.jspecify.annotations.NullMarked;
