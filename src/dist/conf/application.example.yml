# The settings of one node in a cluster of three. The systemd unit reads a copy of this file from
# /etc/kadmos/application.yml. "kadmos serve --help" describes every setting.

kadmos:
  node:
    # Unique in the cluster. It cannot be changed after the first start.
    name: node-0
    # The rack or data center. The copies of a key are placed in different zones.
    #zone: zone-a
    # The systemd unit allows writes only here.
    data-dir: /var/lib/kadmos

  cluster:
    # Required, and the same on all nodes. Generate it once with: openssl rand -hex 32
    secret: ""
    # The nodes that bootstrap the cluster. Leave this out on a node that joins later.
    initial-members: node-0,node-1,node-2

  peer:
    # The UDP addresses at which this node looks for the cluster.
    seeds: host-0:7400,host-1:7400,host-2:7400
    # The address at which other nodes reach this one. Set it if the machine has several.
    #advertised-host: host-0

  # Without a mode, the node serves only clients on loopback. With "none", anyone has full access.
  # "kadmos token create" prints a token and its entry for the file.
  #http:
  #  auth:
  #    mode: token
  #    tokens-file: /etc/kadmos/tokens.yaml

  # Caches, quotas, write-once prefixes and histories.
  #policies:
  #  file: /etc/kadmos/policies.yaml

  # Who changed what, as lines of JSON on standard output.
  #audit:
  #  level: writes

# The client port.
server:
  port: 8080

# Health checks and metrics. This port has no authentication.
management:
  server:
    port: 9080
