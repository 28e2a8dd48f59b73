# Defaults. Override them on the command line (--kadmos.node.name=alice), in the environment (KADMOS_NODE_NAME=alice) or
# in your own application.yml. The kadmos.* settings are described in KadmosSettings; see --help or
# docs/reference/configuration.md. That page also shows the comment above each Spring Boot setting in this file.

kadmos:
  node:
    name:
    zone:
    remember-zone: true
    data-dir: ./data
    stop-delay: 5s
  cluster:
    name: kadmos
    initial-members:
    secret:
    keyring-dir:
  peer:
    port: 7400
    bind-host: 0.0.0.0
    advertised-host:
    seeds:
    max-datagram-bytes: auto
    insecure: false
  replication:
    factor: 3
    replace-after: 10m
    placement: auto
  kademlia:
    k: 20
    alpha: 3
  storage:
    engine: rocksdb
    sync: true
    high-watermark: 85%
    reclaim-after: 5m
    cache-reserve: 15%
    value-files: auto
  policies:
    file:
  audit:
    level: "off"
  limits:
    max-value-bytes: auto
    max-key-bytes: 512
    heap-share: 100%
  http:
    request-deadline: 2s
    max-in-flight: 1024
    max-batch-operations: 1000
    max-batch-bytes: 8256KB
    max-page-keys: 1000
    max-followers: 10000
    rate-limit: "off"
    allowed-origins:
    allowed-hosts:
    share-per-address: 50%
    slow-request: 500ms
    log-keys: false
    auth:
      mode: auto
      tokens-file:
  tracing:
    endpoint:
    sample: 0.1
  kubernetes:
    scale-down-detection: false
    drain-timeout: 4m
    zone-service:
    node-name:
    api-server:
    service-account-dir: /var/run/secrets/kubernetes.io/serviceaccount

server:
  # Client port.
  port: 8080
  # Requests in progress finish before the node stops.
  shutdown: graceful
  # X-Forwarded-For is not trusted, because clients can forge it; Spring Boot would trust it in Kubernetes. With native,
  # the client address is the one that a proxy with a private address reports, also for the rate limit.
  forward-headers-strategy: none
  tomcat:
    # Maximum connections per port, not counting change streams. A small heap or open file limit allows fewer.
    max-connections: 8192
    # Maximum number of new connections that wait in the kernel. Beyond it, a client retries only after a second.
    accept-count: 2048
    # Maximum time to receive the request line and headers, from the first byte to the last.
    connection-timeout: 10s
    # Maximum idle time between requests. Longer than the 60 s of common load balancers, which could otherwise send a
    # request on a connection that the node is closing. Some proxies wait longer; see docs/reference/proxies.md.
    keep-alive-timeout: 75s
    # No limit on the number of requests per connection.
    max-keep-alive-requests: -1
    # How much of a rejected request body is read and discarded, so that a client that sends before it reads still
    # receives the response (413, 401, ...). The 30 s limit for a body applies as well.
    max-swallow-size: 256MB
    # The redirect to the console has no scheme or host, because those differ behind a proxy that terminates TLS.
    use-relative-redirects: true

management:
  server:
    # Port for health checks and metrics. It is separate so that you can block it for clients.
    port: 9080
    ssl:
      # Otherwise this port would inherit server.ssl, and probes have no client certificate.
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
        # Liveness never depends on other nodes.
        liveness:
          include: livenessState, loop
        # Up as soon as the process serves HTTP, because a node may wait for its cluster longer than a startup probe
        # allows.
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
        # Makes disk_free_bytes and disk_total_bytes describe the data volume.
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
    # Longer than the default request deadline.
    timeout-per-shutdown-phase: 10s
  mvc:
    # This filter would consume the body of a PUT that has a form content type.
    formcontent:
      filter:
        enabled: false
  autoconfigure:
    exclude:
      # Kadmos writes its own error responses, as problem details.
      - org.springframework.boot.webmvc.autoconfigure.error.ErrorMvcAutoConfiguration
      # Hundreds of series that no alert or dashboard uses, and 100 ms of every startup.
      - org.springframework.boot.tomcat.autoconfigure.metrics.TomcatMetricsAutoConfiguration
      # RequestTimers provides the same meter more cheaply, and also counts requests rejected before Spring's filters.
      - org.springframework.boot.webmvc.autoconfigure.WebMvcObservationAutoConfiguration
      - org.springframework.boot.micrometer.observation.autoconfigure.ObservationAutoConfiguration
      # An unnecessary filter on every request: bodies are read as bytes.
      - org.springframework.boot.servlet.autoconfigure.HttpEncodingAutoConfiguration
      # Kadmos does not use these.
      - org.springframework.boot.autoconfigure.aop.AopAutoConfiguration
      - org.springframework.boot.autoconfigure.task.TaskExecutionAutoConfiguration
      - org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration
      - org.springframework.boot.micrometer.metrics.autoconfigure.task.TaskExecutorMetricsAutoConfiguration
      - org.springframework.boot.micrometer.observation.autoconfigure.ScheduledTasksObservationAutoConfiguration
      - org.springframework.boot.servlet.autoconfigure.MultipartAutoConfiguration

logging:
  structured:
    format:
      # Log format. Empty: one line of text per event. ecs, gelf or logstash: one JSON object per line.
      console:
  level:
    root: warn
    io.kadmos: info
    # These loggers would repeat the one-line startup error.
    org.springframework.boot.web.server.servlet.context.AnnotationConfigServletWebServerApplicationContext: error
    org.springframework.boot.autoconfigure.logging.ConditionEvaluationReportLogger: error
    org.springframework.boot.diagnostics.LoggingFailureAnalysisReporter: "off"
    # An unreachable collector is logged once, not for every batch.
    io.opentelemetry.exporter: "off"
    # After a failed startup, this logger reports threads that are stopped right afterwards.
    org.apache.catalina.loader.WebappClassLoaderBase: error
    # Malformed paths and headers from clients belong in metrics, not in the log.
    org.springframework.web: error
    org.springframework.http: error
    org.springframework.boot.webmvc: error
    org.apache.coyote: error
    org.apache.catalina.connector: error
    org.apache.tomcat.util.http: error
    org.springframework.boot.tomcat.servlet.DeferredServletContainerInitializers: "off"
