# Five nodes in three zones on this machine:
#
#   docker compose up --build                                # gateways on localhost:8080 to 8084
#   docker compose --profile observability up --build        # and Prometheus on 9090, Grafana on 3000
#   docker compose down                                      # stops them; --volumes also deletes their data
#
# KADMOS_CLUSTER_SECRET, in the environment or in .env, is the secret that the nodes share (16 characters or more).
# If it is not set, a secret is generated at the first start and kept in a volume.
# KADMOS_HOST is the address on which the ports are published. The default, 127.0.0.1, is reachable only locally.

name: kadmos

x-node: &node
  # Only the service "secret" builds the image, because concurrent builds of one tag can fail.
  image: kadmos
  pull_policy: never
  restart: unless-stopped
  environment: &settings
    # The node name defaults to the host name.
    KADMOS_CLUSTER_INITIALMEMBERS: kadmos-1,kadmos-2,kadmos-3
    KADMOS_PEER_SEEDS: kadmos-1:7400,kadmos-2:7400,kadmos-3:7400
    # Anyone who reaches a port has full access. Other host names are refused, which keeps web pages out.
    KADMOS_HTTP_AUTH_MODE: none
    KADMOS_HTTP_ALLOWEDHOSTS: kadmos-1,kadmos-2,kadmos-3,kadmos-4,kadmos-5
    SPRING_CONFIG_IMPORT: configtree:/secret/
    # The volumes share this machine's disk, which other files may have filled beyond the default of 85%.
    KADMOS_STORAGE_HIGHWATERMARK: 100%
  depends_on:
    secret: { condition: service_completed_successfully }
  mem_limit: 1g
  read_only: true
  tmpfs: /tmp
  cap_drop: [ALL]
  security_opt: [no-new-privileges]
  # Shutdown is normally quick; this allows for slow requests.
  stop_grace_period: 15s

services:

  # The first three nodes bootstrap the cluster, in any start order.
  kadmos-1:
    <<: *node
    hostname: kadmos-1
    environment: { <<: *settings, KADMOS_NODE_ZONE: zone-a }
    ports: ["${KADMOS_HOST:-127.0.0.1}:8080:8080"]
    volumes: [data-1:/data, secret:/secret:ro]

  kadmos-2:
    <<: *node
    hostname: kadmos-2
    environment: { <<: *settings, KADMOS_NODE_ZONE: zone-b }
    ports: ["${KADMOS_HOST:-127.0.0.1}:8081:8080"]
    volumes: [data-2:/data, secret:/secret:ro]

  kadmos-3:
    <<: *node
    hostname: kadmos-3
    environment: { <<: *settings, KADMOS_NODE_ZONE: zone-c }
    ports: ["${KADMOS_HOST:-127.0.0.1}:8082:8080"]
    volumes: [data-3:/data, secret:/secret:ro]

  # The other nodes join. They must not wait for the first three to be healthy, which depends on them once they hold
  # slots.
  kadmos-4:
    <<: *node
    hostname: kadmos-4
    environment: { <<: *settings, KADMOS_NODE_ZONE: zone-a }
    ports: ["${KADMOS_HOST:-127.0.0.1}:8083:8080"]
    volumes: [data-4:/data, secret:/secret:ro]

  kadmos-5:
    <<: *node
    hostname: kadmos-5
    environment: { <<: *settings, KADMOS_NODE_ZONE: zone-b }
    ports: ["${KADMOS_HOST:-127.0.0.1}:8084:8080"]
    volumes: [data-5:/data, secret:/secret:ro]

  # Writes the secret before the nodes start: the one from the environment, or else the one from the first start.
  secret:
    image: kadmos
    build: .
    network_mode: none
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges]
    environment:
      SECRET: ${KADMOS_CLUSTER_SECRET:-}
    volumes: [secret:/data]
    entrypoint: [bash, -euc]
    command:
      - |
        umask 077
        file=/data/kadmos.cluster.secret
        if [ -n "$$SECRET" ]; then
          printf %s "$$SECRET" > $$file
        elif [ ! -s $$file ]; then
          head -c 32 /dev/urandom | base64 > $$file
        fi
    healthcheck: { disable: true }

  # The option z lets a container read a mounted file under SELinux.
  prometheus:
    profiles: [observability]
    image: prom/prometheus:v3.13.5
    ports: ["${KADMOS_HOST:-127.0.0.1}:9090:9090"]
    volumes:
      - ./charts/kadmos/files/prometheus.yml:/etc/prometheus/prometheus.yml:ro,z
      - ./charts/kadmos/files/alerts.yml:/etc/prometheus/alerts.yml:ro,z
      - prometheus:/prometheus
    depends_on: [kadmos-1]

  # No login, because it is meant for local use.
  grafana:
    profiles: [observability]
    image: grafana/grafana:12.4.15
    ports: ["${KADMOS_HOST:-127.0.0.1}:3000:3000"]
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /dashboards/kadmos.json
    volumes:
      - ./charts/kadmos/files/dashboard.json:/dashboards/kadmos.json:ro,z
      - ./src/dist/grafana/datasources.yml:/etc/grafana/provisioning/datasources/prometheus.yml:ro,z
      - ./src/dist/grafana/dashboards.yml:/etc/grafana/provisioning/dashboards/kadmos.yml:ro,z
    depends_on: [prometheus]

volumes:
  data-1:
  data-2:
  data-3:
  data-4:
  data-5:
  secret:
  prometheus:
