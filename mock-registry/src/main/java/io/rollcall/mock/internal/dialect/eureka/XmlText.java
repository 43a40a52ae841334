package io.rollcall.mock.internal.dialect.eureka;

import io.rollcall.mock.instance.RejectedRequestException;
import io.rollcall.mock.internal.check.ClientText;
import io.rollcall.mock.internal.dialect.DialectJson;
import java.io.BufferedOutputStream;
import java.io.OutputStream;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.MissingResourceException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import javax.xml.stream.XMLStreamWriter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Converts between Eureka's XML and JSON formats. In the JSON format, {@code @name} is an attribute and {@code $} is
 * the element's text. Documents with a DTD or custom entities are rejected. Not thread-safe.
 */
final class XmlText {
    private static final int MAX_DEPTH = 16;
    /** Matches element names that every XML parser accepts. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9._-]*");

    private static final XMLInputFactory INPUT_FACTORY = newInputFactory();
    private static final XMLOutputFactory OUTPUT_FACTORY = XMLOutputFactory.newDefaultFactory();

    private final XMLStreamWriter xml;

    private XmlText(XMLStreamWriter xml) {
        this.xml = xml;
    }

    private static XMLInputFactory newInputFactory() {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_COALESCING, true);
        factory.setXMLResolver((id, system, base, namespace) -> {
            throw new XMLStreamException("external entities are not read");
        });
        return factory;
    }

    /**
     * Parses an XML document and returns the content of its root element.
     *
     * @throws RejectedRequestException if the document is malformed
     */
    static ObjectNode parseObject(byte[] body) {
        try {
            // Decode the bytes before parsing. If the JDK's XML parser decoded them, it would print encoding errors to
            // standard error.
            XMLStreamReader reader = INPUT_FACTORY.createXMLStreamReader(new StringReader(ClientText.decodeUtf8(body)));
            while (reader.next() != XMLStreamConstants.START_ELEMENT) {
                if (reader.getEventType() == XMLStreamConstants.DTD) {
                    throw malformedBody();
                }
            }
            JsonNode root = read(reader, 1);
            while (reader.hasNext()) {
                reader.next();
            }
            return root instanceof ObjectNode object ? object : DialectJson.object();
        } catch (XMLStreamException | CharacterCodingException | MissingResourceException e) {
            // The JDK's parser throws MissingResourceException for a syntax error that it has no message for.
            throw malformedBody();
        }
    }

    private static RejectedRequestException malformedBody() {
        return RejectedRequestException.invalid(
                "body", "malformed", "one XML element without a DTD, at most " + MAX_DEPTH + " levels deep");
    }

    private static JsonNode read(XMLStreamReader reader, int depth) throws XMLStreamException {
        if (depth > MAX_DEPTH) {
            throw malformedBody();
        }
        ObjectNode element = DialectJson.object();
        for (int i = 0; i < reader.getAttributeCount(); i++) {
            element.put("@" + reader.getAttributeLocalName(i), reader.getAttributeValue(i));
        }
        StringBuilder text = new StringBuilder();
        while (reader.next() != XMLStreamConstants.END_ELEMENT) {
            switch (reader.getEventType()) {
                case XMLStreamConstants.START_ELEMENT -> {
                    String name = reader.getLocalName();
                    element.set(name, read(reader, depth + 1));
                }
                case XMLStreamConstants.CHARACTERS, XMLStreamConstants.CDATA, XMLStreamConstants.SPACE ->
                    text.append(reader.getText());
                case XMLStreamConstants.COMMENT, XMLStreamConstants.PROCESSING_INSTRUCTION -> {}
                default -> throw malformedBody();
            }
        }
        String content = text.toString().strip();
        if (element.isEmpty()) {
            return StringNode.valueOf(content);
        }
        return content.isEmpty() ? element : element.put("$", content);
    }

    static void write(OutputStream out, Consumer<XmlText> content) {
        run(() -> {
            // Buffer the output, because the JDK's XML writer writes one byte at a time.
            XMLStreamWriter writer =
                    OUTPUT_FACTORY.createXMLStreamWriter(new BufferedOutputStream(out), StandardCharsets.UTF_8.name());
            content.accept(new XmlText(writer));
            writer.flush();
        });
    }

    void startElement(String name) {
        run(() -> xml.writeStartElement(name));
    }

    void endElement() {
        run(xml::writeEndElement);
    }

    void writeTextElement(String name, String text) {
        startElement(name);
        writeCharacters(text);
        endElement();
    }

    private void writeCharacters(String text) {
        run(() -> xml.writeCharacters(replaceInvalidCharacters(text)));
    }

    private static String replaceInvalidCharacters(String text) {
        return text.replace('\uFFFE', '\uFFFD').replace('\uFFFF', '\uFFFD');
    }

    /** Writes an element, or skips it if the name is not a valid XML name. */
    void writeElement(String name, JsonNode content) {
        if (!NAME.matcher(name).matches()) {
            return;
        }
        startElement(name);
        if (content.isObject()) {
            for (Map.Entry<String, JsonNode> child : content.properties()) {
                String attribute = child.getKey().substring(1);
                if (child.getKey().startsWith("@") && NAME.matcher(attribute).matches()) {
                    run(() -> xml.writeAttribute(
                            attribute, replaceInvalidCharacters(child.getValue().asString(""))));
                }
            }
            for (Map.Entry<String, JsonNode> child : content.properties()) {
                if (child.getKey().equals("$")) {
                    writeCharacters(child.getValue().asString(""));
                } else if (!child.getKey().startsWith("@")) {
                    writeElement(child.getKey(), child.getValue());
                }
            }
        } else {
            writeCharacters(content.asString(""));
        }
        endElement();
    }

    private interface Step {
        void run() throws XMLStreamException;
    }

    private static void run(Step step) {
        try {
            step.run();
        } catch (XMLStreamException e) {
            throw new IllegalStateException("writing to memory failed", e);
        }
    }
}
