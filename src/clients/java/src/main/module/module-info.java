// This file has its own source root, because the node also compiles src/main/java, and is not a module.

/** The Java client of Kadmos. */
module io.kadmos.client {
    requires java.net.http;
    requires tools.jackson.core;
    requires static org.jspecify;

    exports io.kadmos.client;
}
