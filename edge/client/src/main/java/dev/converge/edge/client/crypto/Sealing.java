package dev.converge.edge.client.crypto;

import dev.converge.node.entity.SealedFields;

/**
 * The encrypted fields of a document type on a device.
 *
 * @param fields as the nodes have them
 * @param keys the device's keys for them
 */
public record Sealing(SealedFields fields, Keyring keys) {}
