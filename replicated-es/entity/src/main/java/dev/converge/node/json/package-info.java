/** Strict parsing of external JSON input, with errors that name the offending field. */
@NullMarked
package dev.converge.node.json;

import org.jspecify.annotations.NullMarked;
