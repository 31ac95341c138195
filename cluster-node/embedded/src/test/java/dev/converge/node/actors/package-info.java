@NullMarked
package dev.converge.node.actors;

import org.jspecify.annotations.NullMarked;
