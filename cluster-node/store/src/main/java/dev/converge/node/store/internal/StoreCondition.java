package dev.converge.node.store.internal;

import dev.converge.node.store.StoreLimitException;
import dev.converge.replica.journal.CommitFailure;
import dev.converge.replica.membership.Replicas;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Whether a store can take writes, for the node's health. Thread-safe. */
public final class StoreCondition {
  private final BooleanSupplier isHeapFull;
  private final Supplier<@Nullable CommitFailure> failure;
  private final boolean isSuspendable;
  private volatile @Nullable String suspension;
  private volatile Supplier<List<Replicas>> replicas = List::of;
  private volatile boolean isOnServer;
  private volatile boolean hasJoined;
  private volatile BooleanSupplier isSplit = () -> false;
  private volatile Supplier<@Nullable String> refusal = () -> null;

  /** Creates a condition; {@code isSuspendable} tells whether writes may need the local disk. */
  public StoreCondition(
      BooleanSupplier isHeapFull,
      Supplier<@Nullable CommitFailure> failure,
      boolean isSuspendable) {
    this.isHeapFull = isHeapFull;
    this.failure = failure;
    this.isSuspendable = isSuspendable;
  }

  /** Returns why the store's database does not commit; null if it does. */
  public @Nullable CommitFailure failure() {
    return failure.get();
  }

  /** Returns whether writes that need more memory are refused. May run a garbage collection. */
  public boolean isHeapFull() {
    return isHeapFull.getAsBoolean();
  }

  /** Refuses updates for lack of disk space, while removals continue; null ends that. */
  public void suspendWrites(@Nullable String reason) {
    suspension = isSuspendable ? reason : null;
  }

  /**
   * Refuses requests until one of the node's replicas belongs to a replica set, because an empty
   * store would report that its keys do not exist.
   *
   * @param isOnServer whether to refuse reads also while the database server of the replicas may
   *     have lost acknowledged commits
   */
  public void follow(Supplier<List<Replicas>> replicas, boolean isOnServer) {
    this.isOnServer = isOnServer;
    this.replicas = replicas;
  }

  /** Refuses writes while a supplier gives a reason, such as a wrong clock. */
  public void refuseWritesFor(Supplier<@Nullable String> reason) {
    refusal = reason;
  }

  /** Lets no write reach its quorum while a configured peer belongs to another replica set. */
  public void withholdQuorumsWhile(BooleanSupplier hasForeignPeer) {
    isSplit = hasForeignPeer;
  }

  /** Returns whether writes cannot reach a quorum, however many members store them. */
  public boolean withholdsQuorums() {
    return isSplit.getAsBoolean();
  }

  void checkRead() {
    requireMembership();
    if (isOnServer && replicas.get().stream().anyMatch(Replicas::isCheckingForLostCommits)) {
      throw new StoreDatabaseException(
          "the store's database may have lost commits, and is not recovered yet; retry, or use another node");
    }
  }

  private void requireMembership() {
    if (hasJoined) {
      return;
    }
    List<Replicas> open = replicas.get();
    if (open.stream().anyMatch(it -> it.set() != null)) {
      hasJoined = true;
    } else if (!open.isEmpty()) {
      throw new StoreDatabaseException(
          "this node does not belong to a replica set yet; use another node, or start all nodes of a new cluster");
    }
  }

  /** Throws if an update must be refused, before it changes anything. */
  void checkUpdate() {
    String reason = suspension;
    if (reason != null) {
      throw StoreLimitException.diskFull(reason);
    }
    checkRemoval();
  }

  /** Throws if nothing can be saved. The database's own error is for operators, not for callers. */
  void checkRemoval() {
    String why = refusal.get();
    if (why != null) {
      throw new StoreDatabaseException(why);
    }
    requireMembership();
    CommitFailure failure = failure();
    if (failure != null) {
      throw failure.isDiskFull() || suspension != null
          ? StoreLimitException.diskFull("the disk is full")
          : new StoreDatabaseException(
              "the store's database cannot commit; nothing was changed. Retry on another"
                  + " node");
    }
  }
}
