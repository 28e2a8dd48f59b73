package io.kadmos.dht.message;

/** Writes and reads a verdict: the slot, a tag for its kind, the fields of this kind. */
final class VerdictCodec {

    private static final int GRANTED = 0;
    private static final int PREEMPTED = 1;
    private static final int MOVED = 2;
    private static final int NO_VOTE = 3;

    private VerdictCodec() {}

    static void write(Writer out, ReconfigurationVerdict verdict) {
        out.slot(verdict.slot());
        switch (verdict) {
            case ReconfigurationVerdict.Granted(var _, var accepted) ->
                out.u8(GRANTED).optional(accepted, Writer::decree);
            case ReconfigurationVerdict.Preempted(var _, var promised) -> out.u8(PREEMPTED).ballot(promised);
            case ReconfigurationVerdict.Moved(var _, var newer) -> out.u8(MOVED).transition(newer);
            case ReconfigurationVerdict.NoVote(var _) -> out.u8(NO_VOTE);
        }
    }

    static ReconfigurationVerdict read(Reader in) {
        var slot = in.slot();
        int tag = in.u8();
        return switch (tag) {
            case GRANTED -> new ReconfigurationVerdict.Granted(slot, in.optional(Reader::decree));
            case PREEMPTED -> new ReconfigurationVerdict.Preempted(slot, in.ballot());
            case MOVED -> new ReconfigurationVerdict.Moved(slot, in.transition());
            case NO_VOTE -> new ReconfigurationVerdict.NoVote(slot);
            default -> throw new IllegalArgumentException("unknown verdict tag " + tag);
        };
    }
}
