/** Opens a replica in its database, returns it after a suspension, and does its periodic work. */
@NullMarked
package dev.converge.replica.lifecycle;

import org.jspecify.annotations.NullMarked;
