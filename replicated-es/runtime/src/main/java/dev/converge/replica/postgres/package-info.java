/**
 * Connections to PostgreSQL: their login, session settings and deadlines, directly and through a
 * pooler.
 */
@NullMarked
package dev.converge.replica.postgres;

import org.jspecify.annotations.NullMarked;
