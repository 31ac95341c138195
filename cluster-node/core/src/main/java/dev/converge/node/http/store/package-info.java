/** Routes of the store. */
@NullMarked
package dev.converge.node.http.store;

import org.jspecify.annotations.NullMarked;
