@NullMarked
package dev.converge.edge.client.internal.view;

import org.jspecify.annotations.NullMarked;
