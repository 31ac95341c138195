@org.jspecify.annotations.NullMarked
package dev.converge.node.security.access;
