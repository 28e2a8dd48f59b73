# Builds the node image from a fresh clone; requires only Docker:
#
#   docker build -t kadmos .
#   docker run --rm -p 127.0.0.1:8080:8080 -v kadmos:/data \
#     -e KADMOS_HTTP_AUTH_MODE=none -e KADMOS_HTTP_ALLOWEDHOSTS=localhost kadmos
#
# Uses only syntax that both BuildKit and the classic builder accept. The base images are those of Ubuntu 24.04, because
# the tar of 26.04 fails under Rosetta and older versions of QEMU.

# Builds the jar. The libraries and the SBOM are kept separate, because they change less often than the sources.
FROM eclipse-temurin:25-jdk-noble AS build
WORKDIR /build
COPY .mvn .mvn
COPY mvnw pom.xml ./
COPY src/main/docker/libraries.sh ./
RUN sh libraries.sh /kadmos/lib && sh mvnw -B -ntp -q -Pfast cyclonedx:makeAggregateBom@default
COPY src/clients/java/src src/clients/java/src
COPY src/main src/main
# Checks and tests are skipped here; ./mvnw verify runs them.
RUN sh mvnw -B -ntp -q -Pfast prepare-package jar:jar -Dmaven.test.skip -Dcyclonedx.skip \
    && cp target/fast/kadmos-*.jar /kadmos/kadmos.jar

# Trains the AOT cache. The cache is valid only for the same JVM, options and file paths, so it is built from the image
# that uses it.
FROM eclipse-temurin:25-jre-noble AS trained
WORKDIR /kadmos
COPY --from=build /kadmos/lib lib
COPY --from=build /kadmos/kadmos.jar ./
COPY src/main/jvm.options src/main/docker/container.options src/main/docker/train.sh ./
RUN bash train.sh && mkdir /data
# COPY keeps the modes of the clone, which may exclude the image's user.
COPY src/main/docker/healthcheck.sh src/main/docker/kadmos ./
RUN chmod 755 healthcheck.sh kadmos

FROM eclipse-temurin:25-jre-noble
ARG VERSION=0.14.0
ARG REVISION=unknown
LABEL org.opencontainers.image.title="Kadmos" \
      org.opencontainers.image.description="A replicated key-value store: a REST gateway in front of an embedded Kademlia node" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="$VERSION" \
      org.opencontainers.image.revision="$REVISION"
COPY --from=trained --chown=10001:10001 /data /data
COPY --from=trained /kadmos/lib /kadmos/lib
COPY --from=trained /kadmos/healthcheck.sh /kadmos/
COPY --from=trained /kadmos/kadmos /usr/bin/
COPY --from=trained /kadmos/kadmos.jar /kadmos/java.options /kadmos/java.flags /kadmos/kadmos.aot \
     /kadmos/cli.options /kadmos/cli.aot /kadmos/
# The node writes only to /data, apart from short-lived files in /tmp. Without the variable for the C library, RocksDB
# would start a process to detect it. glibc would create up to eight memory arenas for each core of the host.
ENV KADMOS_NODE_DATADIR=/data \
    MALLOC_ARENA_MAX=2 \
    ROCKSDB_MUSL_LIBC=false
WORKDIR /kadmos
USER 10001:10001
# HTTP for clients, management (probes and metrics), and UDP between nodes.
EXPOSE 8080 9080 7400/udp
VOLUME /data
# The container is healthy when the node is ready; otherwise the output gives the reason. The start period matches the
# chart's and ends at the first success, so its length delays only nodes that never become ready.
HEALTHCHECK --interval=5s --timeout=3s --start-period=120s --retries=3 CMD ["bash", "healthcheck.sh"]
ENTRYPOINT ["java", "-XX:AOTCache=kadmos.aot", "@java.options", "io.kadmos.Kadmos"]
