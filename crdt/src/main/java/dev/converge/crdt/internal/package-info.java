/**
 * Helpers that behave alike on the JVM and on Android 8 (API 26), whose class library lacks parts
 * of Java 17.
 */
@NullMarked
package dev.converge.crdt.internal;

import org.jspecify.annotations.NullMarked;
