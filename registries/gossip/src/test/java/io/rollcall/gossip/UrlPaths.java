package io.rollcall.gossip;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Writes file paths into the query of a URL. A path may contain spaces, and backslashes on Windows. */
final class UrlPaths {
    private UrlPaths() {}

    static String encoded(Path path) {
        return URLEncoder.encode(path.toString(), StandardCharsets.UTF_8).replace("+", "%20");
    }
}
