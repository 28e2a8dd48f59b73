apiVersion: v2
name: kadmos
description: A replicated key-value store, a REST gateway in front of an embedded Kademlia node
type: application
# Required for the preStop sleep action.
kubeVersion: ">=1.30.0-0"
version: 0.14.0
# The default image tag.
appVersion: 0.14.0
keywords: [key-value, database, kademlia, http]
