/**
 * Spring Boot auto-configuration for an embedded Converge node.
 *
 * <p>This package is part of the API.
 */
@NullMarked
package dev.converge.spring;

import org.jspecify.annotations.NullMarked;
