/** The versioned encodings of membership's messages and stored values. */
@NullMarked
package dev.converge.replica.membership.codec;

import org.jspecify.annotations.NullMarked;
