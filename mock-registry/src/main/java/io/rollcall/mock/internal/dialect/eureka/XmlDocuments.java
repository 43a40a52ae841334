package io.rollcall.mock.internal.dialect.eureka;

import io.rollcall.mock.internal.dialect.Reply;
import java.util.List;
import java.util.Map;

/** Serializes Eureka responses as XML. Immutable. */
record XmlDocuments(InstanceInfos infos) implements EurekaDocuments {
    @Override
    public Reply instance(ListedInstance instance) {
        return reply(xml -> xml.writeElement("instance", infos.toJson(instance)));
    }

    @Override
    public Reply application(String name, List<ListedInstance> instances) {
        return reply(xml -> write(xml, name, instances));
    }

    @Override
    public Reply applications(String version, String hash, Map<String, List<ListedInstance>> applications) {
        return reply(xml -> {
            xml.startElement("applications");
            xml.writeTextElement("versions__delta", version);
            xml.writeTextElement("apps__hashcode", hash);
            applications.forEach((name, instances) -> write(xml, name, instances));
            xml.endElement();
        });
    }

    private void write(XmlText xml, String name, List<ListedInstance> instances) {
        xml.startElement("application");
        xml.writeTextElement("name", name);
        instances.forEach(instance -> xml.writeElement("instance", infos.toJson(instance)));
        xml.endElement();
    }

    private static Reply reply(java.util.function.Consumer<XmlText> content) {
        return Reply.list("application/xml", out -> XmlText.write(out, content));
    }
}
