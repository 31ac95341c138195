/**
 * The TLS identities of a node and its counterparts, from certificate files that may change at any
 * time. {@link dev.converge.node.security.NodeTls} is the entry point; {@link
 * dev.converge.node.security.KeyFiles} reads the files, and {@link
 * dev.converge.node.security.CertificateAuthority} creates them.
 *
 * <p>This package is internal.
 */
@org.jspecify.annotations.NullMarked
package dev.converge.node.security;
