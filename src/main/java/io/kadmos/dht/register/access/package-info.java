/**
 * Keeps the cluster's tokens and policies in force on every node (protocol.md D1 to D4). {@code AccessRegisters} reads
 * and writes the 16 registers of the document, {@code AccessCopy} keeps this node's copy fresh, and
 * {@code AccessChanges} runs edits and revocations.
 */
@NullMarked
package io.kadmos.dht.register.access;

import org.jspecify.annotations.NullMarked;
