package io.rollcall.rules;

/** Replaces tabs in JSON, because the YAML parser rejects tab indentation. */
final class JsonTabs {
    private JsonTabs() {}

    /**
     * If {@code text} looks like JSON, replaces each tab outside of quotes with one space. Using exactly one space
     * keeps the column numbers in error messages correct.
     */
    static String replaceWithSpaces(String text) {
        if (!text.stripLeading().startsWith("{") || text.indexOf('\t') < 0) {
            return text;
        }
        char[] chars = text.toCharArray();
        char quote = 0;
        for (int i = 0; i < chars.length; i++) {
            if (quote == '"' && chars[i] == '\\') {
                i++;
            } else if (quote != 0) {
                quote = chars[i] == quote ? 0 : quote;
            } else if (chars[i] == '"' || chars[i] == '\'') {
                quote = chars[i];
            } else if (chars[i] == '\t') {
                chars[i] = ' ';
            }
        }
        return new String(chars);
    }
}
