@NullMarked
package dev.converge.node.sync;

import org.jspecify.annotations.NullMarked;
