/** Node configuration: loaded and validated once, then passed on as immutable values. */
@NullMarked
package dev.converge.node.config;

import org.jspecify.annotations.NullMarked;
