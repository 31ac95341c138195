/** One actor as an always writable and as a linearizable type, through a network partition. */
@NullMarked
package dev.converge.examples.bankaccount;

import org.jspecify.annotations.NullMarked;
