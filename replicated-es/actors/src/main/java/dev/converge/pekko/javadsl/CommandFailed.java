package dev.converge.pekko.javadsl;

/**
 * A command that was sent with {@code tell} has failed. It is published on the event stream of the
 * sender's actor system. If the command has an {@code ActorRef<StatusReply<…>>}, that also gets the
 * cause as an error; otherwise the failure is logged.
 *
 * @param persistenceId the entity
 * @param command the command
 * @param cause one of the exceptions of {@link dev.converge.pekko.EntityRef#run(Object)}. After a
 *     {@link dev.converge.pekko.WriteOutcomeUnknownException}, the command may still be committed
 *     and reply
 */
public record CommandFailed(PersistenceId persistenceId, Object command, Throwable cause) {}
