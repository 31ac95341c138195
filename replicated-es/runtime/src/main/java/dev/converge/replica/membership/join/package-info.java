/** Forms a replica set, admits a new member, and copies the journal to it. */
@NullMarked
package dev.converge.replica.membership.join;

import org.jspecify.annotations.NullMarked;
