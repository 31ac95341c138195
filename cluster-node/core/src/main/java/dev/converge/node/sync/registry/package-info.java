/** The registry of devices: enrolment, tokens and revocation. Each entry is a replicated entity. */
@NullMarked
package dev.converge.node.sync.registry;

import org.jspecify.annotations.NullMarked;
