/** The routes of attachments. Not part of the API. */
@NullMarked
package dev.converge.node.http.files;

import org.jspecify.annotations.NullMarked;
