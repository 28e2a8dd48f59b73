package io.kadmos.dht.register.large;

import java.time.Duration;

import io.kadmos.dht.record.UploadId;
import io.kadmos.dht.runtime.EventLoop;

/** Renews an upload record at intervals for as long as a transfer lasts (protocol.md L2). Event loop only. */
final class Renewal {

    private final UploadRecords records;
    private final UploadId upload;
    private final EventLoop loop;
    private final Duration interval;
    private EventLoop.Timer timer;

    /** Starts the timer. A transfer that ends within one interval writes nothing. */
    Renewal(UploadRecords records, UploadId upload, EventLoop loop, Duration interval) {
        this.records = records;
        this.upload = upload;
        this.loop = loop;
        this.interval = interval;
        this.timer = loop.schedule(interval, this::renew);
    }

    private void renew() {
        timer = loop.schedule(interval, this::renew);
        records.renew(upload);
    }

    void stop() {
        timer.cancel();
    }
}
