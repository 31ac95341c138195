@NullMarked
package dev.converge.examples.edgefleet;

import org.jspecify.annotations.NullMarked;
