/** Tests of {@code converge-node-embedded} on the class path that an application receives. */
@org.jspecify.annotations.NullMarked
package dev.converge.minimal;
