/**
 * The identities of a node and of its counterparts: certificates from files that may change at any
 * time. {@link dev.converge.node.security.NodeTls} is the way in; {@link
 * dev.converge.node.security.KeyFiles} reads, {@link
 * dev.converge.node.security.CertificateAuthority} makes them.
 */
@org.jspecify.annotations.NullMarked
package dev.converge.node.security;
