/** Certificate handling that devices and nodes share. Runs on Android. */
@NullMarked
package dev.converge.edge.internal.platform;

import org.jspecify.annotations.NullMarked;
