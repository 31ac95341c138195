/** The order of JSON values, and the index keys of queries on a device. */
@NullMarked
package dev.converge.edge.client.internal.query;

import org.jspecify.annotations.NullMarked;
