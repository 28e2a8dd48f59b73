package io.kadmos.http.openapi;

import java.net.http.HttpHeaders;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.kadmos.http.RunningGateway;

/** A node's response to a documented call. Of the event stream, which never ends, it has only the first event. */
record OpenApiReply(int status, HttpHeaders headers, String body) {

    static OpenApiReply of(RunningGateway gateway, String method, String target, String body, List<String> headers) {
        String[] lines = headers.toArray(String[]::new);
        if (target.startsWith("/cluster/events")) {
            HttpResponse<Stream<String>> reply = gateway.lines(target, lines);
            try (Stream<String> events = reply.body()) {
                return new OpenApiReply(reply.statusCode(), reply.headers(),
                        events.takeWhile(line -> !line.isEmpty()).collect(Collectors.joining("\n")));
            }
        }
        HttpResponse<String> reply = gateway.send(method.toUpperCase(Locale.ROOT), target, body, lines);
        return new OpenApiReply(reply.statusCode(), reply.headers(), reply.body());
    }
}
