/** Tests of the form of backups, and of what is kept of one. */
@NullMarked
package dev.converge.node.backup;

import org.jspecify.annotations.NullMarked;
