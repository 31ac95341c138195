@NullMarked
package dev.converge.edge.client.crypto;

import org.jspecify.annotations.NullMarked;
