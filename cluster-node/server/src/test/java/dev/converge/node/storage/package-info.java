/** Tests of the form of storages, and of what is kept of one. */
@NullMarked
package dev.converge.node.storage;

import org.jspecify.annotations.NullMarked;
