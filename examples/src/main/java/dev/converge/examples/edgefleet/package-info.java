/** Thousands of devices that write and follow each other. */
@NullMarked
package dev.converge.examples.edgefleet;

import org.jspecify.annotations.NullMarked;
