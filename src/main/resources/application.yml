# Every setting of Kadmos, its default and the reason for the number. Override any of them on the command line
# (--kadmos.node.name=alice), by environment (KADMOS_NODE_NAME=alice) or in an application.yml of your own.

kadmos:
  node:
    # Stable name of this node; with the cluster's name it makes the node's id. Blank: the one stored in the data
    # directory, else the host name.
    name:
    # One directory per node; the node closes it to other users.
    data-dir: ./data
    # How long a node that was told to end (SIGTERM) goes on serving clients while its readiness is down and its answers
    # close their connections: two checks of a load balancer that looks every 2 seconds, and half of what Docker allows
    # a container for its end.
    stop-delay: 5s
  cluster:
    name: kadmos
    # The nodes that form the cluster the first time, comma-separated; ignored later. Blank: this node alone if it has
    # no seeds; none if it has, so that the node only ever joins.
    initial-members:
    # Shared by all nodes, 16 characters or more. A node with seeds or other initial members needs one. A node that is
    # alone draws one of its own, 256 random bits, and keeps it in its data directory (peer-secret, mode 0600).
    secret:
    # Instead of the secret, for changing it without an outage: a directory of up to 4 files <name>.key, each a secret,
    # and a file "primary" that names the one that seals; all of them open. Read again every 3 seconds; a bad state is
    # reported, and the last good one stays in force.
    keyring-dir:
  peer:
    # UDP. The first unassigned block that is easy to remember.
    port: 7400
    # All addresses; where the machine has none of IPv4 that others can reach, this becomes ::.
    bind-host: 0.0.0.0
    # Where other nodes reach this one. A name is resolved again every 3 seconds. Blank: the bind host, or the first
    # address that is not loopback.
    advertised-host:
    # host:port, comma-separated; each name is resolved to all its addresses, again and again while needed.
    seeds:
    # UDP payload, seal included: passes every path without fragmentation (RFC 9000 §14.1).
    max-datagram-bytes: 1200
    # Run without a cluster secret. Anyone who can reach the UDP port can read and write all data, so tokens and client
    # certificates protect nothing.
    insecure: false
  replication:
    # Members per slot: one may fail, and the other two still are a majority.
    factor: 3
    # How long a member may not serve before another node takes its place: longer than a restart, even of a big machine.
    replace-after: 10m
  kademlia:
    # Contacts per bucket: any 20 nodes are very unlikely to fail within an hour (Kademlia §2.2).
    k: 20
    # Requests under way in one lookup (Kademlia §2.3).
    alpha: 3
  storage:
    # rocksdb, or memory: an empty disk at every start.
    engine: rocksdb
    # A write is acknowledged after it is durable. false survives a crash of the process, not of the machine.
    sync: true
    # Of the volume: the rest is room for compaction, and time for an operator to react.
    high-watermark: 85%
  limits:
    # A value travels in one message and is held in memory whole.
    max-value-bytes: 1MB
    # Room for long paths; small beside a datagram.
    max-key-bytes: 512
    # The part of Java's heap that this node uses: less than all where several nodes share one process.
    heap-share: 100%
  http:
    # Four transmissions between nodes at their most patient, and well below the timeouts of common clients.
    request-deadline: 2s
    # Above it 503 at once: some hundred times what the cores of a node can work on at a time.
    max-in-flight: 1024
    # Of a batch, POST /kv/: enough that the request itself costs next to nothing, few enough that a client which has to
    # begin again repeats little.
    max-batch-operations: 1000
    # The body of a batch, which may be in memory at once. 8 MiB and 64 KiB: one value of 1 MiB fits even if every
    # character of its Base64 is a JSON escape.
    max-batch-bytes: 8256KB
    # Keys and folders on one page of a listing. So many are an answer of some 150 KB, and a turn of a few milliseconds
    # for each node: requests of others do not wait longer. A client asks for the next page, or streams all of them.
    max-page-keys: 1000
    # Clients that have a stream of changes, GET /kv/...?follow. Each keeps the buffers of a request, so a small heap
    # allows fewer (see operations.md). They do not count towards server.tomcat.max-connections.
    max-followers: 10000
    # Requests a second from one address, an IPv6 client's /64 counting as one; up to so many may come at once. Above it
    # 429. Everything on this port counts, keys and /cluster alike, but the pages of the console. Off by default: with
    # clients that are not trusted, set it to some times what a good one needs. Behind a proxy all clients have the
    # proxy's address: limit them there, or see server.forward-headers-strategy.
    rate-limit: "off"
    # Comma-separated, like https://app.example.com: pages of these origins may send requests through the browsers of
    # their visitors, and read the answers (CORS). Blank: no pages but the console. *, with auth.mode token only: all.
    allowed-origins:
    # Comma-separated, like kadmos.example.com or *.example.com: the names in the header Host that are answered to.
    # Where names are given, addresses and loopback names count too. *: all. Blank: all; but a node that listens on
    # loopback only and has no tokens accepts loopback names only, which stops DNS rebinding.
    allowed-hosts:
    # One address (or IPv6 /64) may use all connections, followers and event streams while some are free. At the limit,
    # an address that holds more than this share loses one to each new client from an address that holds less.
    # 100%: never.
    share-per-address: 50%
    auth:
      # none: a client that reaches the port may do everything. token: every request but those for the console, health
      # and the API's description needs a token, "Authorization: Bearer ...".
      mode: none
      # YAML: the tokens and their rights, see configuration.md. Read again every 3 seconds; a bad file is reported, and the
      # last good one stays in force.
      tokens-file:
  tracing:
    # The collector of spans, in OpenTelemetry's protocol over HTTP: the whole URL, like
    # http://collector:4318/v1/traces. Blank: the standard OTEL_* variables apply; if they name no endpoint either,
    # nothing is traced and nothing of OpenTelemetry is loaded.
    endpoint:
    # The share, 0 to 1, of the requests without a traceparent that are traced: enough to see what is usual, at a tenth
    # of the cost. With a traceparent the client decides.
    sample: 0.1
  kubernetes:
    # true: when the process is to stop, the node asks the API server whether its pod goes for good. If so the node
    # hands over its slots first; if not, or if the API server gives no answer, the node stops at once. Needs the pod's
    # name as node.name, and a service account that may get its own StatefulSet.
    scale-down-detection: false
    # For how long the drain may make no progress; then the node stops, unless slots need it for their majority. A drain
    # that gets on has all of the pod's grace period, which Kubernetes ends by force.
    drain-timeout: 4m
    # Blank: the one that Kubernetes names in every pod (KUBERNETES_SERVICE_HOST).
    api-server:
    # Where Kubernetes mounts the service account.
    service-account-dir: /var/run/secrets/kubernetes.io/serviceaccount

server:
  port: 8080
  # HTTPS: server.ssl.bundle names a bundle of spring.ssl.bundle, see configuration.md.
  shutdown: graceful
  # X-Forwarded-For is not trusted, because clients can write it too; in Kubernetes Spring Boot would trust it. native:
  # the client's address is the one that a proxy with a private address reports, for the rate limit as well.
  forward-headers-strategy: none
  tomcat:
    # Above it connections wait in the kernel.
    max-connections: 8192
    # For the head of a request, from its first byte to its last.
    connection-timeout: 10s
    # For the next request of a connection: longer than the 60 s of common load balancers, which would else send one into
    # a connection that this side is closing.
    keep-alive-timeout: 75s
    # A connection may live for as long as it is used.
    max-keep-alive-requests: -1
    # How much of a rejected request body is read and discarded, so that a client that sends before it reads still
    # receives the response (413, 401, ...). The 30 s limit for a body applies as well.
    max-swallow-size: 256MB
    # The way to the console names no scheme and no host: a proxy that ends TLS has other ones.
    use-relative-redirects: true

management:
  server:
    # Apart from the clients' port, so that it can be closed to them.
    port: 9080
    ssl:
      # Else this port would take over server.ssl, and probes have no certificate to show.
      enabled: false
  endpoints:
    web:
      exposure:
        include: health, info, prometheus
    access:
      default: read-only
  endpoint:
    health:
      show-components: always
      show-details: always
      probes:
        enabled: true
      group:
        # Never depends on other nodes.
        liveness:
          include: livenessState, loop
        # Up as soon as the process serves HTTP: a node may wait for its cluster longer than a startup probe does.
        startup:
          include: livenessState
        readiness:
          include: readinessState, node
  health:
    defaults:
      enabled: false
  metrics:
    system:
      diskspace:
        # disk_free_bytes and disk_total_bytes are those of the volume that matters.
        paths: ${kadmos.node.data-dir}

spring:
  application:
    name: kadmos
  threads:
    virtual:
      enabled: true
  main:
    banner-mode: "off"
    log-startup-info: false
  lifecycle:
    # Longer than any request may take.
    timeout-per-shutdown-phase: 10s
  mvc:
    # The filter would take the body of a PUT that has the content type of a form.
    formcontent:
      filter:
        enabled: false
  autoconfigure:
    exclude:
      # The edge answers errors, as problems.
      - org.springframework.boot.webmvc.autoconfigure.error.ErrorMvcAutoConfiguration
      # Hundreds of series that no alert or dashboard uses, and a tenth of a second of every start.
      - org.springframework.boot.tomcat.autoconfigure.metrics.TomcatMetricsAutoConfiguration
      # RequestTimers has the same meter for less, and sees what is refused in front of Spring's filters, too.
      - org.springframework.boot.webmvc.autoconfigure.WebMvcObservationAutoConfiguration
      - org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration
      # A filter in front of every request, though bodies are read as bytes.
      - org.springframework.boot.servlet.autoconfigure.HttpEncodingAutoConfiguration
      # No class of Kadmos uses these.
      - org.springframework.boot.autoconfigure.aop.AopAutoConfiguration
      - org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration
      - org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration
      - org.springframework.boot.micrometer.metrics.autoconfigure.task.TaskExecutorMetricsAutoConfiguration
      - org.springframework.boot.micrometer.observation.autoconfigure.ScheduledTasksObservationAutoConfiguration
      - org.springframework.boot.servlet.autoconfigure.MultipartAutoConfiguration

logging:
  structured:
    format:
      # One line of text for an operator. ecs, gelf or logstash: one JSON object a line, for machines.
      console:
  level:
    root: warn
    io.kadmos: info
    # These repeat what is reported in one line.
    org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext: error
    org.springframework.boot.autoconfigure.logging.ConditionEvaluationReportLogger: error
    org.springframework.boot.diagnostics.LoggingFailureAnalysisReporter: "off"
    # A collector that takes no spans is reported once, not with every batch.
    io.opentelemetry.exporter: "off"
    # When a start fails, this logger reports threads that are stopped right after.
    org.apache.catalina.loader.WebappClassLoaderBase: error
    # What a client can cause belongs in metrics, not in the log: paths and headers that Spring or Tomcat find odd.
    org.springframework.web: error
    org.springframework.http: error
    org.springframework.boot.webmvc: error
    org.apache.coyote: error
    org.apache.catalina.connector: error
    org.apache.tomcat.util.http: error
    org.springframework.boot.tomcat.servlet.DeferredServletContainerInitializers: "off"
