/** The edge client on Android 8 (API 26) and newer: its SQLite, clock, network and Keystore. */
@NullMarked
package dev.converge.edge.android;

import org.jspecify.annotations.NullMarked;
