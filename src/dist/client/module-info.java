/** The Java client of Kadmos. This file is outside src/main/java, because the node is not a module. */
module io.kadmos.client {
    requires java.net.http;
    requires tools.jackson.core;

    exports io.kadmos.client;
}
