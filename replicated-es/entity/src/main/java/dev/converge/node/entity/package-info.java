/**
 * The built-in entity types, such as the counter, the cart, and documents with a conflict policy.
 * Each consists of plain event and state classes and their JSON representations. Custom types have
 * the same structure; see {@link dev.converge.node.entity.HostedType}.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.node.entity;

import org.jspecify.annotations.NullMarked;
