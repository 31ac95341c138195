/**
 * Reads the text of Yjs documents, for public links.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.richtext;

import org.jspecify.annotations.NullMarked;
