/**
 * The registry of devices: enrolment, tokens and revocation. Each entry is a replicated entity.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.sync.registry;

import org.jspecify.annotations.NullMarked;
