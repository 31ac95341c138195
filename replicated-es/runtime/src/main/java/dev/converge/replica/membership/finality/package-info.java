/** Publishes watermarks and floors, and lets reads and writes wait for the other members. */
@NullMarked
package dev.converge.replica.membership.finality;

import org.jspecify.annotations.NullMarked;
