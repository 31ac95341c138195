/**
 * Connections to PostgreSQL: their login, session settings and deadlines, directly and through a
 * pooler. This package must not depend on its parent.
 */
@NullMarked
package dev.converge.pekko.journal.postgres;

import org.jspecify.annotations.NullMarked;
