/**
 * Access rules in CEL and document schemas; see {@code docs/access-rules.md} and {@code
 * docs/access-rules.md#schemas}. Only {@link dev.converge.node.rules.RulesTestKit} is API.
 */
@NullMarked
package dev.converge.node.rules.internal;

import org.jspecify.annotations.NullMarked;
