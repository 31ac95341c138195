/**
 * The cursors of the feed, which identify the same position on every node.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.pekko.feed;

import org.jspecify.annotations.NullMarked;
