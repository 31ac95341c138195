/** What all parts of membership share: settings, epochs, peers and proposals. */
@NullMarked
package dev.converge.replica.membership.state;

import org.jspecify.annotations.NullMarked;
