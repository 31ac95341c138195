/** The shipped Kubernetes manifests, with a process on its own loopback address for each pod. */
@NullMarked
package dev.converge.multinode.kubernetes;

import org.jspecify.annotations.NullMarked;
