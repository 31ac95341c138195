package dev.converge.node.http.richtext;

/** Identifies one character or value of a Yjs document. */
record ItemId(long client, long clock) {}
