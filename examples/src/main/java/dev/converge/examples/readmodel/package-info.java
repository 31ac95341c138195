/** Projects carts into an SQL table with Apache Pekko Projections. */
@NullMarked
package dev.converge.examples.readmodel;

import org.jspecify.annotations.NullMarked;
