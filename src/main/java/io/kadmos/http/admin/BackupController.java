package io.kadmos.http.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StreamUtils;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

import io.kadmos.dht.node.Readiness;
import io.kadmos.http.access.RequestAudit;
import io.kadmos.http.access.TokenAuthorization;
import io.kadmos.http.common.BodyRules;
import io.kadmos.http.common.FrontEndRequests;
import io.kadmos.http.common.Parameter;
import io.kadmos.http.common.Query;
import io.kadmos.http.common.RequestHeaders;
import io.kadmos.http.common.Spools;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.problem.Problem;
import io.kadmos.problem.Problem.Kind;
import io.kadmos.service.api.Requester;
import io.kadmos.service.backup.BackupFormat;
import io.kadmos.service.backup.BackupLine.End;
import io.kadmos.service.backup.BackupLine.Header;
import io.kadmos.service.backup.Backups;
import io.kadmos.service.backup.Import;
import io.kadmos.service.backup.Import.Rules;
import io.kadmos.service.backup.Import.Tally;

/** {@code /cluster/export} and {@code /cluster/import}: backup and restore as a stream. */
@RestController
final class BackupController {

    private final Backups backups;
    private final RandomGenerator random;
    private final Spools spools;
    private final TokenAuthorization authorization;

    BackupController(Backups backups, RandomGenerator random, Spools spools, TokenAuthorization authorization) {
        this.authorization = authorization;
        this.spools = spools;
        this.backups = backups;
        this.random = random;
    }

    @GetMapping("/cluster/export")
    void export(HttpServletRequest request, HttpServletResponse response) throws IOException {
        if (request.getMethod().equals("HEAD")) {
            throw new Problem(Kind.METHOD_NOT_ALLOWED, "an export must be requested with GET").withHeader("Allow",
                    "GET");
        }
        Query query = Query.of(request);
        boolean mayBePartial = query.flag(Parameter.PARTIAL);
        String prefix = query.partOfKey(Parameter.PREFIX);
        boolean includesCaches = query.flag(Parameter.INCLUDE_CACHES);
        if (!includesCaches && backups.hasCaches(prefix)) {
            response.setHeader("Kadmos-Caches", "omitted");
        }
        if (backups.isOfOtherCluster()) {
            response.setHeader("Kadmos-Readiness", Readiness.Reason.OTHER_CLUSTER.code());
        }
        Backups.Options options = new Backups.Options(prefix, includesCaches, query.flag(Parameter.REPORT_CONSISTENCY));
        boolean succeeded = false;
        try {
            succeeded = spools.send(request, response, out -> {
                End end = backups.exportTo(client(request, true), options,
                        header -> open(header, request, response, out));
                return (mayBePartial || !end.isPartial()) && (options.reportsConsistency() || !end.isInconsistent());
            });
        } catch (Problem problem) {
            if (!response.isCommitted()) {
                response.setHeader("Content-Encoding", null);
                response.setHeader("Content-Disposition", null);
                throw problem;
            }
        }
        if (!succeeded) {
            RequestAudit.add(request, Map.of("outcome", "failed"));
            response.flushBuffer();
            ServedConnection.abortResponse(request);
        }
    }

    /** Closing the returned stream ends the backup, but not the response, which may still have to fail. */
    private static OutputStream open(Header header, HttpServletRequest request, HttpServletResponse response,
            OutputStream body) throws IOException {
        RequestAudit.started(request);
        ServedConnection.markStream(request, true);
        boolean compressed = Compression.isAsked(request);
        String time = header.startedAt().truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "");
        response.setContentType(BackupFormat.CONTENT_TYPE);
        response.setHeader("Cache-Control", "no-store");
        response.setHeader("Vary", "Accept-Encoding");
        if (compressed) {
            response.setHeader("Content-Encoding", Compression.GZIP);
        }
        response.setHeader("Content-Disposition", "attachment; filename=\"kadmos-" + time + ".ndjson\"");
        body.flush();
        OutputStream kept = StreamUtils.nonClosing(body);
        return compressed ? Compression.compress(kept) : kept;
    }

    /** Reads the gzip header within the normal body time limit, then exempts the rest of the body from it. */
    private static InputStream open(HttpServletRequest request) throws IOException {
        RequestAudit.started(request);
        InputStream plain = Compression.plain(request);
        ServedConnection.markStream(request, true);
        return plain;
    }

    /** The response to an import: the number of keys by outcome, and the faults that the last line reports. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Summary(long imported, long skipped, long failed, @Nullable Long missing, @Nullable List<String> damaged,
            @Nullable List<Integer> gaps, @Nullable Boolean consistent) {}

    @PostMapping("/cluster/import")
    Summary importBackup(HttpServletRequest request) throws IOException {
        BodyRules.refuseForms(request, BackupFormat.CONTENT_TYPE);
        BodyRules.requireLength(request);
        Rules rules = new Rules(RequestHeaders.idempotencyKey(request).orElseGet(this::newName),
                existing(Query.of(request)), Query.of(request).flag(Parameter.KEYS_ONLY));
        RequestAudit.add(request, Map.of("outcome", "unknown")); // a failed import keeps the keys that it has written
        try {
            Tally tally = backups.importFrom(client(request, false), () -> open(request), rules,
                    counts -> RequestAudit.add(request, Map.of("imported", counts.imported(), "skipped",
                            counts.skipped(), "failed", counts.failed())));
            RequestAudit.add(request, Map.of("outcome", "applied"));
            Optional<End> partial = tally.partial();
            return new Summary(tally.imported(), tally.skipped(), tally.failed(),
                    partial.map(End::missing).orElse(null),
                    partial.map(End::damaged).orElse(null), partial.map(End::gaps).orElse(null),
                    tally.isInconsistent() ? false : null);
        } finally {
            ServedConnection.markStream(request, false);
        }
    }

    private Requester client(HttpServletRequest request, boolean isExport) {
        return new Requester(authorization.principal(request))
                .whilePermitted(principal -> TokenAuthorization.requireAdmin(principal, isExport))
                .until(ServedConnection.abandonment(request)).with(FrontEndRequests.queueing(request));
    }

    private static Import.Existing existing(Query query) {
        return query.once(Parameter.EXISTING).map(existing -> switch (existing) {
            case "replace" -> Import.Existing.REPLACE;
            case "keep" -> Import.Existing.KEEP;
            default -> throw Problem.invalid(Kind.BAD_REQUEST, "existing", existing, "replace or keep");
        }).orElse(Import.Existing.REFUSE);
    }

    private String newName() {
        return HexFormat.of().toHexDigits(random.nextLong()) + HexFormat.of().toHexDigits(random.nextLong());
    }
}
