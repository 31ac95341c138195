package dev.converge.edge.client;

import dev.converge.edge.client.core.EntityName;
import dev.converge.edge.client.core.SyncError;
import org.jspecify.annotations.Nullable;

/**
 * An attachment that a majority of nodes does not have yet. The device keeps it and retries.
 *
 * @param entity the document to which it is attached
 * @param hash the {@code $file} of its reference
 * @param sent the number of bytes that the current gateway has acknowledged
 * @param error why the last attempt failed, for example with the code {@code offline}, {@code
 *     quota-exceeded}, {@code value-too-large} or {@code wrong-hash}; {@code file-missing} if the
 *     device cannot get the content; or {@code not-found} after a loss of access; null if it did
 *     not
 */
public record FileUpload(EntityName entity, String hash, long sent, @Nullable SyncError error) {}
