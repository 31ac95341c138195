/**
 * Helpers that behave alike on the JVM and on Android 8 (API 26), whose class library lacks parts
 * of Java 17. For Converge's own modules; not part of the API.
 */
@NullMarked
package dev.converge.crdt.platform;

import org.jspecify.annotations.NullMarked;
