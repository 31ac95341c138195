/** Simulates thousands of devices that write and subscribe to each other's data. */
@NullMarked
package dev.converge.examples.edgefleet;

import org.jspecify.annotations.NullMarked;
