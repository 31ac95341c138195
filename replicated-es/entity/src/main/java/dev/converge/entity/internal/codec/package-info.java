/** The CBOR encoding of users' events and states, and the file of a type's fixture. */
@NullMarked
package dev.converge.entity.internal.codec;

import org.jspecify.annotations.NullMarked;
