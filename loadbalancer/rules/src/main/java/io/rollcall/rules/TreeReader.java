package io.rollcall.rules;

import io.rollcall.rules.Tree.Entry;
import io.rollcall.rules.Tree.Mapping;
import io.rollcall.rules.Tree.Place;
import io.rollcall.rules.Tree.Scalar;
import io.rollcall.rules.Tree.Sequence;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.parser.ParserImpl;
import org.snakeyaml.engine.v2.scanner.StreamReader;

/**
 * Parses YAML or JSON into one tree per document. The reader uses the parser's event API, so YAML tags never create
 * Java objects. To resist hostile input, the reader limits the nesting depth and the number of values. Each YAML alias
 * adds its expanded size to the number of values.
 */
final class TreeReader {
    private static final int MAX_DEPTH = 32;
    private static final int MAX_VALUES = 50_000;

    private final Problems problems;
    private final Map<Anchor, AnchoredNode> anchors = new HashMap<>();
    private Iterator<Event> events = List.<Event>of().iterator();
    private int valueCount;
    private Place lastPlace = new Place(1, 1);

    private TreeReader(Problems problems) {
        this.problems = problems;
    }

    /** Returns the documents in {@code text}. On a syntax error, reports a problem and returns an empty list. */
    static List<Tree> read(String text, Problems problems) {
        TreeReader reader = new TreeReader(problems);
        try {
            return reader.readDocuments(text);
        } catch (ReadAbortedException e) {
            problems.add(e.place, "", e.reason);
        } catch (MarkedYamlEngineException e) {
            problems.add(toPlace(e.getProblemMark()), "", "not YAML or JSON: " + describeProblem(e));
        } catch (ReaderException e) {
            problems.add(placeOf(e.getPosition(), text), "", "not YAML or JSON: a forbidden character");
        } catch (YamlEngineException | IllegalArgumentException e) {
            // SnakeYAML Engine can also throw IllegalArgumentException for malformed input.
            problems.add(reader.lastPlace, "", "not YAML or JSON after this place: " + e.getMessage());
        }
        return List.of();
    }

    private List<Tree> readDocuments(String text) {
        LoadSettings settings = LoadSettings.builder()
                .setUseMarks(true)
                .setParseComments(false)
                .setCodePointLimit(RuleDocument.MAX_BYTES)
                .build();
        events = new ParserImpl(settings, new StreamReader(settings, JsonTabs.replaceWithSpaces(text)));
        List<Tree> documents = new ArrayList<>();
        while (events.hasNext()) {
            if (events.next().getEventId() == Event.ID.DocumentStart) {
                anchors.clear();
                documents.add(readNode(events.next(), 0));
            }
        }
        return documents;
    }

    private Tree readNode(Event event, int depth) {
        Place place = toPlace(event.getStartMark());
        lastPlace = place;
        countValues(1, place);
        if (depth > MAX_DEPTH) {
            throw new ReadAbortedException(place, "nested too deep (expected: at most " + MAX_DEPTH + " levels)");
        }
        if (event instanceof AliasEvent alias) {
            return resolveAlias(alias, place);
        }
        int previousCount = valueCount;
        Tree tree = event instanceof ScalarEvent scalar
                ? readScalar(scalar, place)
                : readCollection((CollectionStartEvent) event, place, depth);
        ((NodeEvent) event)
                .getAnchor()
                .ifPresent(anchor -> anchors.put(anchor, new AnchoredNode(tree, valueCount - previousCount)));
        return tree;
    }

    private Tree readScalar(ScalarEvent event, Place place) {
        rejectTag(event.getTag(), place);
        return new Scalar(event.getValue(), event.isPlain(), place);
    }

    private Tree readCollection(CollectionStartEvent event, Place place, int depth) {
        rejectTag(event.getTag(), place);
        return event.getEventId() == Event.ID.SequenceStart ? readSequence(place, depth) : readMapping(place, depth);
    }

    private Tree readSequence(Place place, int depth) {
        List<Tree> items = new ArrayList<>();
        for (Event event = events.next(); event.getEventId() != Event.ID.SequenceEnd; event = events.next()) {
            items.add(readNode(event, depth + 1));
        }
        return new Sequence(List.copyOf(items), place);
    }

    private Tree readMapping(Place place, int depth) {
        List<Entry> entries = new ArrayList<>();
        for (Event event = events.next(); event.getEventId() != Event.ID.MappingEnd; event = events.next()) {
            Tree key = readNode(event, depth + 1);
            Tree value = readNode(events.next(), depth + 1);
            if (key instanceof Scalar name) {
                entries.add(new Entry(name, value));
            } else {
                problems.add(key.place(), "", "a key that is a list or a mapping (expected: a string)");
            }
        }
        return new Mapping(List.copyOf(entries), place);
    }

    /**
     * Resolves a YAML alias. An alias cannot create a cycle, because an anchor is registered only after its whole value
     * has been read.
     */
    private Tree resolveAlias(AliasEvent alias, Place place) {
        AnchoredNode node = anchors.get(alias.getAlias());
        if (node == null) {
            throw new ReadAbortedException(
                    place, "*" + alias.getAlias().getValue() + " (expected: a previously defined anchor)");
        }
        countValues(node.valueCount, place);
        return node.tree;
    }

    private void rejectTag(Optional<String> tag, Place place) {
        tag.ifPresent(name -> problems.add(place, "", "tag " + Problems.quote(name) + " (expected: no tag)"));
    }

    private void countValues(int count, Place place) {
        valueCount += count;
        if (valueCount > MAX_VALUES) {
            throw new ReadAbortedException(
                    place, "too many values (expected: at most " + MAX_VALUES + ", counting what aliases represent)");
        }
    }

    private static Place toPlace(Optional<Mark> mark) {
        return mark.map(position -> new Place(position.getLine() + 1, position.getColumn() + 1))
                .orElse(Place.NONE);
    }

    private static Place placeOf(int position, String text) {
        String prefix = text.substring(
                0, text.offsetByCodePoints(0, Math.min(position, text.codePointCount(0, text.length()))));
        int line = (int) prefix.chars().filter(c -> c == '\n').count() + 1;
        return new Place(line, prefix.length() - prefix.lastIndexOf('\n'));
    }

    private static String describeProblem(MarkedYamlEngineException e) {
        String context = e.getContext();
        return context == null ? e.getProblem() : e.getProblem() + ", " + context;
    }

    private record AnchoredNode(Tree tree, int valueCount) {}

    /** Aborts parsing when a limit is exceeded or an alias is undefined. */
    private static final class ReadAbortedException extends RuntimeException {
        private final Place place;
        private final String reason;

        ReadAbortedException(Place place, String reason) {
            super(reason, null, false, false);
            this.place = place;
            this.reason = reason;
        }
    }
}
