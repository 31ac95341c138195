/** Spring Boot auto-configuration for an embedded Converge node. */
@NullMarked
package dev.converge.spring;

import org.jspecify.annotations.NullMarked;
