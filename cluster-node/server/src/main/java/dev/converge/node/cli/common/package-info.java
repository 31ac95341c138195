/**
 * What the commands share: node addresses, requests, failures and terminal output.
 *
 * <p>This package is internal.
 */
@NullMarked
package dev.converge.node.cli.common;

import org.jspecify.annotations.NullMarked;
