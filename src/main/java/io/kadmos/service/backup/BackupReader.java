package io.kadmos.service.backup;

import java.io.InputStream;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

import io.kadmos.dht.record.Body;
import io.kadmos.format.Json;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.limits.MemoryBudget;
import io.kadmos.service.value.LineReader;
import io.kadmos.service.value.ValueMembers;

/** Reads a backup line by line, with one line in memory at a time. For one thread; blocks. */
public final class BackupReader {

    /** An import has a share of the heap of its own, for as many values as it holds at once. */
    private static final MemoryBudget OWN_SHARE = new MemoryBudget() {

        @Override
        public boolean tryReserve(int more) {
            return true;
        }

        @Override
        public void release(int fewer) {}
    };

    private final LineReader lines;
    private final BackupFormat format;
    private final BackupStructure structure = new BackupStructure();

    public BackupReader(InputStream in, BackupFormat format) {
        this(in, format, System::nanoTime);
    }

    public BackupReader(InputStream in, BackupFormat format, LongSupplier nanoTime) {
        // The header may carry the stored tokens and policies, however small the limit of values is.
        this.lines = new LineReader(in, ValueMembers.maxLineBytes(Body.MAX_VALUE_BYTES), OWN_SHARE, nanoTime);
        this.format = format;
    }

    /**
     * The next line, null at the end.
     *
     * @throws Problem that names the line if it is malformed or out of place
     */
    public @Nullable BackupLine next() {
        try {
            Json members = lines.next(BackupFormat::read);
            lines.limitLines(format.maxLineBytes());
            BackupLine line = members == null ? null : format.parse(members);
            structure.accept(members);
            return line;
        } catch (Problem problem) {
            throw bad(String.valueOf(problem.getMessage()));
        }
    }

    /** A problem that names the line that was read last. */
    Problem bad(String detail) {
        return new Problem(Kind.BAD_REQUEST, "line " + lines.number() + ": " + detail).with("line", lines.number());
    }
}
