package io.kadmos.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writes in the syntax of Consul, etcd and Cloudflare KV. */
final class ForeignParametersIT {

    private static final String BATCH = "{\"delete\":\"d/k\"}";

    @AutoClose
    private static RunningGateway node;

    @BeforeAll
    static void start() {
        node = RunningGateway.start();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"PUT /kv/d/k?cas=0 | If-None-Match: *", "DELETE /kv/d/k?cas=7 | If-Match",
            "PUT /dav/d/k?cas=0 | If-None-Match: *", "DELETE /dav/d/k?prevIndex=7 | If-Match",
            "MOVE /kv/d/k?cas=7 | If-Match", "PUT /kv/d/k?prevExist=false | If-None-Match: *",
            "PUT /kv/d/k?prevValue=0 | If-Match", "PUT /kv/d/k?acquire=s | LOCK", "PUT /kv/d/k?release=s | UNLOCK",
            "PUT /kv/d/k?flags=42 | Content-Type", "DELETE /kv/d/?recurse | /dav/",
            "DELETE /kv/d/k?recursive=true | /dav/", "PUT /kv/d/k?dir=true | MKCOL",
            "PUT /kv/d/k?refresh=true&ttl=5 | ?touch", "PUT /kv/d/k?value=new | body",
            "PUT /kv/d/k?expiration_ttl=60 | ?ttl=", "PUT /dav/d/k?expirationTtl=60 | ?ttl=",
            "POST /kv/d/k?append&expiration=1900000000 | ?ttl=", "PUT /kv/d/k?lease=7 | ?ttl=",
            "MKCOL /dav/d/s/?cas=7 | If-Match", "POST /kv/?atomic=true | POST /txn"})
    void rejectsAWriteThatWouldIgnoreAParameterAndNamesTheAlternative(String request, String alternative) {
        HttpResponse<String> response = send(request);
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains(alternative, "not-applied");
        assertThat(node.get("/kv/d/k").body()).isEqualTo("old");
    }

    @ParameterizedTest
    @CsvSource({"GET /kv/d/k?raw&cas=0&recurse", "GET /kv/?recurse", "PROPFIND /dav/d/k?recursive=true",
            "PUT /kv/d/k?flags=0&dc=dc1&prevIndex=0&dir=rtl&refresh=false&recursive=true&atomic=true",
            "DELETE /kv/d/k?recursive=false&dir=false&expiration_ttl=60", "DELETE /dav/d/?recurse",
            "POST /kv/?atomic=false"})
    void ignoresAParameterThatWouldChangeNothing(String request) {
        assertThat(send(request).statusCode()).isBetween(200, 299);
    }

    private static HttpResponse<String> send(String request) {
        node.put("/kv/d/k", "old");
        String target = request.substring(request.indexOf(' ') + 1);
        return node.send(request.substring(0, request.indexOf(' ')), target, request.startsWith("POST") ? BATCH : "",
                "Content-Type: application/x-ndjson", "Destination: /kv/moved");
    }
}
