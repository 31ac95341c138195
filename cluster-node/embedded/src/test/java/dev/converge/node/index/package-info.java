@NullMarked
package dev.converge.node.index;

import org.jspecify.annotations.NullMarked;
