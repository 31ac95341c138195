/**
 * Support for the edge client on Android 8 (API 26) and later: SQLite, clock, network monitoring
 * and Keystore.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.edge.android;

import org.jspecify.annotations.NullMarked;
