/** What nodes and devices both need of their platform. */
@NullMarked
package dev.converge.entity.internal.platform;

import org.jspecify.annotations.NullMarked;
