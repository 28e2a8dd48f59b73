package io.kadmos.training;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.InetSocketAddress;

import io.kadmos.cli.Cli;

/** Runs one command of the client against a stub on loopback, so that the JVM can record the classes that it loads. */
public final class ClientTraining {

    private ClientTraining() {}

    /** Runs the command, which ends the process. */
    public static void main(String[] arguments) throws IOException {
        HttpServer stub = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 1, "/",
                exchange -> {
                    exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
                    exchange.getResponseHeaders().add("ETag", "\"1\"");
                    exchange.getResponseHeaders().add("Kadmos-Version", "1");
                    exchange.getResponseHeaders().add("Kadmos-Replicas", "1/1");
                    exchange.sendResponseHeaders(HttpURLConnection.HTTP_CREATED, -1);
                    exchange.close();
                });
        stub.start();
        Cli.main(new String[]{"put", "training", "value", "--json", "--url",
                "http://127.0.0.1:" + stub.getAddress().getPort()});
    }
}
