package io.rollcall.mock.internal.http;

import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.http.ProblemDetail.Kind;
import io.undertow.server.HttpServerExchange;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.xnio.IoUtils;

/** Converts any exception from a handler into an RFC 9457 problem response. Immutable. */
public record ErrorHandler(Responder responder) {
    private static final Logger LOG = System.getLogger(ErrorHandler.class.getName());

    public interface Step {
        void run() throws Exception;
    }

    public void run(HttpServerExchange exchange, Step step) {
        try {
            step.run();
        } catch (ProblemException e) {
            if (e.closesConnection()) {
                responder.sendProblemAndClose(exchange, e.problem());
            } else {
                responder.sendProblem(exchange, e.problem());
            }
        } catch (RejectedRequestException e) {
            responder.sendProblem(exchange, ProblemDetail.of(e));
        } catch (Throwable failure) {
            failRequest(exchange, failure);
        }
    }

    /**
     * Fails only the current request, even after an {@link Error}. The I/O thread must survive because it also serves
     * other connections.
     */
    private void failRequest(HttpServerExchange exchange, Throwable failure) {
        if (!exchange.getConnection().isOpen()) {
            // Undertow throws an exception if a handler continues after the connection has closed.
            LOG.log(Level.DEBUG, "The client closed the connection", failure);
            return;
        }
        try {
            LOG.log(Level.ERROR, exchange.getRequestMethod() + " " + exchange.getRequestPath() + " failed", failure);
            responder.sendProblem(
                    exchange,
                    ProblemDetail.of(
                            Kind.INTERNAL_ERROR,
                            "The registry failed: " + failure.getClass().getSimpleName(),
                            "See the registry's log."));
        } catch (Throwable secondFailure) {
            IoUtils.safeClose(exchange.getConnection());
        }
    }
}
