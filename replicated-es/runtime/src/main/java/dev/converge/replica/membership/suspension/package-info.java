/** Suspends or retires a silent member, and lets a suspended one return. */
@NullMarked
package dev.converge.replica.membership.suspension;

import org.jspecify.annotations.NullMarked;
