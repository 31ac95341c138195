/**
 * Runs a worker's HTTP requests at the hosts of their partitions. For Converge's own modules; not
 * part of the API.
 */
@NullMarked
package dev.converge.node.http.forwarding;

import org.jspecify.annotations.NullMarked;
