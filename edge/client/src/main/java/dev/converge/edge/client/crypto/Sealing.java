package dev.converge.edge.client.crypto;

import dev.converge.node.entity.SealedFields;

/**
 * The end-to-end encryption settings of a document type on a device.
 *
 * @param fields the encrypted fields, as configured on the nodes
 * @param keys the device's keys for those fields
 */
public record Sealing(SealedFields fields, Keyring keys) {}
