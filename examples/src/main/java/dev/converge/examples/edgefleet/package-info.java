/** Thousands of devices that write at the same moment. */
@NullMarked
package dev.converge.examples.edgefleet;

import org.jspecify.annotations.NullMarked;
