/**
 * Routes for operators: health, status, replicas, backup, faults, the relay and the console.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.admin;

import org.jspecify.annotations.NullMarked;
