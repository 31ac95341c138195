/** The calls between the workers of a region. It depends on no other package here. */
@NullMarked
package dev.converge.pekko.region;

import org.jspecify.annotations.NullMarked;
