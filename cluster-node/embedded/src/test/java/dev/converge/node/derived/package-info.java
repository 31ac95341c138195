@NullMarked
package dev.converge.node.derived;

import org.jspecify.annotations.NullMarked;
