package io.kadmos.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpResponse;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import io.kadmos.http.RunningGateway;

/** Other content with a used {@code Idempotency-Key} is refused, and a retry is not. Quotes stand for double quotes. */
final class ReusedIdempotencyKeysIT {

    private static final String PATCH = "Content-Type: application/merge-patch+json";

    @AutoClose
    private static RunningGateway node;

    private final String key = UUID.randomUUID().toString();
    private final String path = "/kv/" + key;

    @BeforeAll
    static void start() {
        node = RunningGateway.start();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?lease", "?lease&ttl=1h&wait=1s"})
    void refusesTheLockOfASecondHolder(String query) {
        HttpResponse<String> first = send("LOCK", path + query, "{'ID':'a','Who':'one'}");

        assertRefused(send("LOCK", path + query, "{'ID':'b','Who':'one'}"));
        assertRefused(send("LOCK", path + query, "{'ID':'a','Who':'two'}"));
        assertRepeats(first, send("LOCK", path + query, "{ 'Who': 'one', 'ID': 'a' }"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "?lease"})
    void refusesASecondHolderAfterTheLockWasRenewedAndPatched(String query) {
        HttpResponse<String> first = send("LOCK", path + "?lease", "{'ID':'a','value':''}");
        assertThat(node.send("POST", path + "?ttl=1h&renew=" + leaseOf(first), "").statusCode()).isEqualTo(200);
        assertRefused(send("LOCK", path + query, "{'ID':'b','value':''}"));

        assertThat(node.send("PATCH", path, "{\"value\":\"x\"}", PATCH).statusCode()).isEqualTo(204);
        assertRefused(send("LOCK", path + query, "{'ID':'b','value':''}"));
        assertRepeats(first, send("LOCK", path + "?lease", "{'ID':'a','value':''}"));
    }

    @Test
    void givesALateRetryItsEndedLeaseBesideTheNextHolder() {
        HttpResponse<String> first = send("LOCK", path + "?lease", "one");
        node.send("POST", path + "?unlock=" + leaseOf(first), "");
        String next = leaseOf(node.send("LOCK", path + "?lease", "two"));

        assertRepeats(first, send("LOCK", path + "?lease", "one"));
        assertThat(leaseOf(first)).isNotEqualTo(next);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            PATCH | ``      | {'a':1}                 | {'a':2}                   | { 'a' : 1.0 }
            PATCH | ``      | {'a':1}                 | {'a':1,'b':1}             | {'a':1}
            PATCH | ``      | {'a':1}                 | {'n':null}                | {'a':1}
            PATCH | ``      | {'n':null}              | {'n':0}                   | {'n':null}
            PATCH | ``      | {'a':[{'x':1,'y':'é'}]} | {'a':[{'y':1,'x':'é'}]}   | {'a':[{'y':'\\u00e9','x':1}]}
            PATCH | ``      | {'a':[1,2],'b':{'c':3}} | {'a':[2,1],'b':{'c':3}}   | {'b':{'c':3},'a':[1,2]}
            PATCH | ``      | {'a':9007199254740993}  | {'a':9007199254740992}    | {'a':9007199254740993}
            POST  | ?append | one                     | two                       | one
            POST  | ?append | one                     | longer than the whole one | one
            """)
    void comparesAnUpdateWhileItsValueIsUnchanged(String method, String query, String body, String other,
            String retry) {
        node.put(path, "{\"n\":0}");
        HttpResponse<String> first = send(method, path + query, body);
        String value = node.get(path).body();

        assertRefused(send(method, path + query, other));
        assertRepeats(first, send(method, path + query, retry));
        assertThat(node.get(path).body()).isEqualTo(value);

        node.put(path, "later");
        assertRepeats(first, send(method, path + query, retry));
        assertThat(node.get(path).body()).isEqualTo("later");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'then':[{'put':'@a','text':'2'},{'put':'@b','text':'1'}]}",
            "{'then':[{'put':'@a','text':'1'},{'delete':'@b'}]}",
            "{'then':[{'put':'@a','text':'1'},{'put':'@b','text':'2','ttl':'1h'}]}",
            "{'then':[{'put':'@a','text':'1'},{'put':'@b','text':'2','contentType':'text/html'}]}",
            "{'then':[{'put':'@a','text':'1'},{'put':'@b','text':'2'},{'get':'@b'}]}",
            "{'then':[{'put':'@a','text':'1'}],'else':[{'put':'@b','text':'2'}]}",
            "{'if':[{'key':'@a','ifMatch':'*'}],'then':[{'put':'@a','text':'1'},{'put':'@b','text':'2'}]}"})
    void comparesATransactionInAnyOrderAndNotation(String other) {
        HttpResponse<String> first = send("POST", "/txn", "{'then':[{'put':'@a','text':'1'},{'put':'@b','text':'2'}]}");
        node.put(path + "a", "later");

        assertRefused(send("POST", "/txn", other));
        assertRepeats(first, send("POST", "/txn", "{'else':[], 'then':[{'text':'2','put':'@b'},"
                + " {'put':'@a','value':'MQ==','contentType':'text/plain;charset=utf-8'}]}"));
        assertThat(node.get(path + "a").body() + node.get(path + "b").body()).isEqualTo("later2");
    }

    @Test
    void refusesNewConditionsAfterAFailedTransaction() {
        String body = "{'if':[{'key':'@','%s':'*'}],'then':[{'put':'@','text':'1'}]}";
        assertThat(send("POST", "/txn", body.formatted("ifMatch")).statusCode()).isEqualTo(412);

        assertRefused(send("POST", "/txn", body.formatted("ifNoneMatch")));
        assertThat(send("POST", "/txn", body.formatted("ifMatch")).statusCode()).isEqualTo(412);
    }

    private HttpResponse<String> send(String method, String target, String body) {
        return node.send(method, target, body.replace('\'', '"').replace("@", key), "Idempotency-Key: " + key,
                method.equals("PATCH") ? PATCH : "Content-Type: application/json");
    }

    private static void assertRefused(HttpResponse<String> response) {
        assertThat(response.statusCode()).isEqualTo(422);
        assertThat(response.body()).contains("idempotency-key-reused", "not-applied");
        assertThat(leaseOf(response)).isEmpty();
    }

    private static void assertRepeats(HttpResponse<String> first, HttpResponse<String> retry) {
        assertThat(retry.statusCode()).as(retry.body()).isEqualTo(first.statusCode()).isLessThan(300);
        assertThat(retry.headers().firstValue("Idempotent-Replayed")).contains("true");
        assertThat(leaseOf(retry)).isEqualTo(leaseOf(first));
    }

    private static String leaseOf(HttpResponse<String> response) {
        return response.headers().firstValue("Kadmos-Lease").orElse("");
    }
}
