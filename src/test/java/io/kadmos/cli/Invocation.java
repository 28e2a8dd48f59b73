package io.kadmos.cli;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

import io.kadmos.cli.common.Terminal;
import io.kadmos.format.Json;

/** A command that has run in this process, with its exit code and output. */
@SuppressWarnings("ArrayRecordComponent")
public record Invocation(int exitCode, byte[] bytes, String err) {

    static Invocation of(Map<String, String> environment, byte[] input, boolean isTerminal, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exitCode = Cli.run(List.of(arguments),
                new Terminal(new ByteArrayInputStream(input), out, err, environment, isTerminal));
        return new Invocation(exitCode, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
    }

    /** Runs a command for a person who types a reply. */
    static Invocation typing(String reply, Map<String, String> environment, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exitCode = Cli.run(List.of(arguments), new Terminal(
                new ByteArrayInputStream(reply.getBytes(StandardCharsets.UTF_8)), out, err, environment, true)
                .withKeyboard());
        return new Invocation(exitCode, out.toByteArray(), err.toString(StandardCharsets.UTF_8));
    }

    public static Invocation of(Map<String, String> environment, String... arguments) {
        return of(environment, new byte[0], false, arguments);
    }

    public String out() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** The output of a command that must have succeeded. */
    public String succeeded() {
        if (exitCode != 0) {
            throw new AssertionError("exit code " + exitCode + ": " + err);
        }
        return out();
    }

    public Json json() {
        return Json.parse(succeeded()).orElseThrow();
    }
}
