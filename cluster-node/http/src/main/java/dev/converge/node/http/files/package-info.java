/**
 * The routes of attachments.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.http.files;

import org.jspecify.annotations.NullMarked;
