/** Copies and compares the states and events of applications, whatever their classes. Internal. */
@NullMarked
package dev.converge.entity.internal.value;

import org.jspecify.annotations.NullMarked;
