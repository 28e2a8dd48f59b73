package io.kadmos.service.policy;

import java.io.IOException;
import java.io.InputStream;

import io.kadmos.dht.record.Body;
import io.kadmos.format.BulkInputStream;
import io.kadmos.service.api.Content;
import io.kadmos.service.store.ClientWrite;

/** An upload whose length so far is passed to a check after each chunk and at its end. The check may wait or throw. */
final class CheckedUpload extends BulkInputStream {

    private final InputStream source;
    private final Check check;
    private long received;
    private long checked;

    @FunctionalInterface
    interface Check {

        void accept(long length, boolean isComplete);
    }

    private CheckedUpload(InputStream source, Check check) {
        this.source = source;
        this.check = check;
    }

    static ClientWrite.Upload of(Content content, Check check) {
        return new ClientWrite.Upload(new Content(content.contentType(), content.contentEncoding(), content.length(),
                new CheckedUpload(content.bytes(), check)));
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int count = source.read(into, offset, length);
        received += Math.max(0, count);
        if (count < 0 || received - checked >= Body.MAX_VALUE_BYTES) {
            checked = received;
            check.accept(received, count < 0);
        }
        return count;
    }
}
