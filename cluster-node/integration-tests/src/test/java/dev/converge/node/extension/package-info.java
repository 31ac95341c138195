@NullMarked
package dev.converge.node.extension;

import org.jspecify.annotations.NullMarked;
