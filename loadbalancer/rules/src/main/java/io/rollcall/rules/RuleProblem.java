package io.rollcall.rules;

/**
 * An error or warning in a rule document.
 *
 * @param source the name of the document, usually its file name
 * @param line the line number starting at 1, or 0 if the problem concerns the whole document
 * @param column the column number starting at 1, or 0 if the problem concerns the whole document
 * @param path the path of the value, such as {@code services.user-service.routes[1].split[0].weight}, or an empty
 *     string
 * @param message a description of the invalid value and the expected value
 */
public record RuleProblem(String source, int line, int column, String path, String message) {

    /**
     * Formats the problem like a compiler message, for example {@code rules.yaml:12:21:
     * services.user-service.retry.attempts: 0 (expected: …)}.
     */
    @Override
    public String toString() {
        String place = line == 0 ? source : source + ":" + line + ":" + column;
        return path.isEmpty() ? place + ": " + message : place + ": " + path + ": " + message;
    }
}
