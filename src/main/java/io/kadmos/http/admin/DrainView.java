package io.kadmos.http.admin;

import java.util.Locale;

import io.kadmos.dht.status.DrainStatus;

/** The JSON of {@code /cluster/drain}. */
record DrainView(String state, Slots slots, int underReplicated, ReadBack readBack, String detail) {

    record Slots(int total, int moved, int endangered) {}

    record ReadBack(long confirmed, long missing) {}

    static DrainView of(DrainStatus status) {
        return new DrainView(status.state().name().toLowerCase(Locale.ROOT),
                new Slots(status.total(), status.moved(), status.endangered()), status.underReplicated(),
                new ReadBack(status.readBack().confirmed(), status.readBack().missing()),
                status.detail());
    }
}
