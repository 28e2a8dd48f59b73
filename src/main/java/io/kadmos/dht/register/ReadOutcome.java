package io.kadmos.dht.register;

/** The outcome of a read: a result, or not applied. */
public sealed interface ReadOutcome permits Read, NotApplied {}
