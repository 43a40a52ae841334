package io.rollcall.rules.internal;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests the closest known word for a misspelled word. */
public final class Suggestion {
    private Suggestion() {}

    /** Returns {@code "; did you mean …?"}, or an empty string if no known word is close. */
    public static String of(String word, Collection<String> knownWords) {
        return nearest(word, knownWords)
                .map(candidate -> "; did you mean " + candidate + "?")
                .orElse("");
    }

    /** Returns the closest known word, or empty if no known word is close. */
    public static Optional<String> nearest(String word, Collection<String> knownWords) {
        if (word.length() > 64) {
            return Optional.empty();
        }
        return knownWords.stream()
                .filter(candidate -> distance(word, candidate) <= Math.max(1, Math.min(3, candidate.length() / 3)))
                .min(Comparator.comparingInt((String candidate) -> distance(word, candidate))
                        .thenComparing(Comparator.naturalOrder()));
    }

    /** Returns the case-insensitive edit distance, in which a swap counts as one edit (optimal string alignment). */
    public static int distance(String a, String b) {
        int[][] distances = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                distances[i][j] = i == 0 || j == 0 ? i + j : computeCell(distances, a, b, i, j);
            }
        }
        return distances[a.length()][b.length()];
    }

    private static int computeCell(int[][] distances, String a, String b, int i, int j) {
        int replacementCost = distances[i - 1][j - 1] + (isSameLetter(a, i - 1, b, j - 1) ? 0 : 1);
        int minCost = Math.min(replacementCost, 1 + Math.min(distances[i - 1][j], distances[i][j - 1]));
        boolean swapped = i > 1 && j > 1 && isSameLetter(a, i - 1, b, j - 2) && isSameLetter(a, i - 2, b, j - 1);
        return swapped ? Math.min(minCost, distances[i - 2][j - 2] + 1) : minCost;
    }

    private static boolean isSameLetter(String a, int i, String b, int j) {
        return Character.toLowerCase(a.charAt(i)) == Character.toLowerCase(b.charAt(j));
    }
}
