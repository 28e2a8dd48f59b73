package io.kadmos.service.api;

import java.io.InputStream;

/** A value of any size that is arriving. Its length is -1 if unknown. If the stream throws, nothing is stored. */
public record Content(String contentType, String contentEncoding, long length, InputStream bytes) {}
