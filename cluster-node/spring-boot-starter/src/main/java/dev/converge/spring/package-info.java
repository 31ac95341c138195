/** A node in a Spring Boot application. */
@NullMarked
package dev.converge.spring;

import org.jspecify.annotations.NullMarked;
