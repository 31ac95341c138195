/** The versioned encodings of membership's messages and stored values. */
@NullMarked
package dev.converge.pekko.membership.codec;

import org.jspecify.annotations.NullMarked;
