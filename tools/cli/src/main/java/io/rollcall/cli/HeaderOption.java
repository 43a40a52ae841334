package io.rollcall.cli;

import io.rollcall.model.RequestContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import okhttp3.Request;
import picocli.CommandLine.Option;

/** The {@code --header} option, which uses the same syntax as curl. */
final class HeaderOption {
    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME:VALUE",
            description = "A request header for routing rules to match. May be repeated.")
    private List<String> headers = new ArrayList<>();

    /** Adds the headers to {@code request}. */
    Request.Builder addTo(Request.Builder request) {
        headers.forEach(header -> request.header(name(header), value(header)));
        return request;
    }

    /** Returns a request context that contains only these headers. */
    RequestContext asContext() {
        Map<String, String> attributes = new HashMap<>();
        headers.forEach(header -> attributes.put(RequestContext.canonical(name(header)), value(header)));
        return attributes::get;
    }

    private static String name(String header) {
        return header.substring(0, indexOfColon(header)).strip();
    }

    private static String value(String header) {
        return header.substring(indexOfColon(header) + 1).strip();
    }

    private static int indexOfColon(String header) {
        int colon = header.indexOf(':');
        if (colon < 1) {
            throw new IllegalArgumentException("--header: \"" + header + "\" (expected: NAME:VALUE)");
        }
        return colon;
    }
}
