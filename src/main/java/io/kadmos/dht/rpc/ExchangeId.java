package io.kadmos.dht.rpc;

import io.kadmos.dht.id.Id;

/** Identifies one request of one node. Request IDs start at a random value, so a restart does not reuse them. */
record ExchangeId(Id caller, long requestId) {}
