/**
 * The state of one device's session. OpenSession joins its parts, each of which has its own lock.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.sync.session;

import org.jspecify.annotations.NullMarked;
