/**
 * Replays real invoices from an online shop into carts, through all nodes concurrently. {@link
 * dev.converge.examples.onlineretail.ReplayPlan} computes the commands for each node and the
 * expected result. The other classes execute the plan and verify the carts.
 */
@NullMarked
package dev.converge.examples.onlineretail;

import org.jspecify.annotations.NullMarked;
