/**
 * Histories of client requests and responses, and their checker. Pure but for the file; knows
 * nothing of how the history came about.
 */
@NullMarked
package dev.converge.multinode.history;

import org.jspecify.annotations.NullMarked;
