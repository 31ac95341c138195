/** Bookkeeping for the store's database: the log window, the purge mark and waiting writes. */
@NullMarked
package dev.converge.node.store.internal.disk;

import org.jspecify.annotations.NullMarked;
