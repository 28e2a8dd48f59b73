package io.kadmos.http.common;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.function.Function;

import io.kadmos.access.Principal;
import io.kadmos.http.connection.ServedConnection;
import io.kadmos.http.problem.ProblemWriter;
import io.kadmos.problem.Problem;
import io.kadmos.service.api.KeyAudit;
import io.kadmos.service.api.Queueing;
import io.kadmos.service.api.RequestActivity;
import io.kadmos.service.api.Requester;

/** Gives each request for keys its principal, trace and audit log, and turns its problem into the response. */
public record FrontEndRequests(Function<HttpServletRequest, Principal> principals, RequestTracing tracing,
        ProblemWriter problems) {

    /** Writes a response. */
    @FunctionalInterface
    public interface Handler {

        /**
         * Handles a request.
         *
         * @throws Problem if it is invalid or fails
         */
        void handle(Exchange exchange) throws IOException;
    }

    /** Records a problem for the request log, although the response has the status of a success. */
    public static void noteFailure(HttpServletRequest request, Problem problem) {
        if (request.getAttribute(RequestActivity.class.getName()) instanceof RequestActivity activity) {
            activity.failed(null, problem);
        }
    }

    /** How a request waits for capacity. Its connection does nothing on other threads than the calling one. */
    public static Queueing queueing(HttpServletRequest request) {
        Thread owner = Thread.currentThread();
        return Queueing.of(request.getRemoteAddr(), new Queueing.Connection() {
            @Override
            public void markWaiting() {
                if (Thread.currentThread().equals(owner)) {
                    ServedConnection.markWaiting(request);
                }
            }

            @Override
            public boolean hasLeft() {
                return Thread.currentThread().equals(owner) && ServedConnection.hasLeft(request);
            }
        });
    }

    /** Runs the handler of a request that has been authenticated. */
    public void serve(HttpServletRequest request, HttpServletResponse response, Handler handler) throws IOException {
        Principal principal = principals.apply(request);
        KeyAudit audit = request.getAttribute(KeyAudit.class.getName()) instanceof KeyAudit on ? on : KeyAudit.NONE;
        RequestTracing.Traced traced = tracing.begin(request);
        RequestActivity activity = new RequestActivity(System::nanoTime);
        request.setAttribute(RequestActivity.class.getName(), activity);
        int status = HttpServletResponse.SC_INTERNAL_SERVER_ERROR; // if the handler throws
        try {
            HttpEndpoint.of(request).ifPresent(endpoint -> endpoint.check(request)); // else the handler returns 405
            handler.handle(new Exchange(request, response,
                    new Requester(principal, traced.trace(), () -> ServedConnection.renewal(request).run(), audit)
                            .recording(activity).until(ServedConnection.abandonment(request)).with(queueing(request))));
            status = response.getStatus();
        } catch (Problem problem) {
            problems.write(UnknownOutcomes.withSafeStatus(EntityTags.explainWeakTag(problem, request), request),
                    request, response);
            status = response.getStatus();
        } finally {
            traced.responded().accept(status);
        }
    }
}
