package io.kadmos.client.internal;

/** How error messages refer to the options of a client: flags for the command line, and methods for a program. */
public record OptionNames(String url, String token, String tls) {}
