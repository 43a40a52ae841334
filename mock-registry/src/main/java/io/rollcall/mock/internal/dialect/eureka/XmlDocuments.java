package io.rollcall.mock.internal.dialect.eureka;

import io.rollcall.mock.internal.dialect.Reply;
import java.util.List;
import java.util.Map;

/** Serializes Eureka responses as XML. Immutable. */
record XmlDocuments(InstanceInfos infos) implements EurekaDocuments {
    @Override
    public Reply instance(ListedInstance instance) {
        return reply(xml -> xml.element("instance", infos.info(instance)));
    }

    @Override
    public Reply application(String name, List<ListedInstance> instances) {
        return reply(xml -> write(xml, name, instances));
    }

    @Override
    public Reply applications(String version, String hash, Map<String, List<ListedInstance>> applications) {
        return reply(xml -> {
            xml.start("applications");
            xml.text("versions__delta", version);
            xml.text("apps__hashcode", hash);
            applications.forEach((name, instances) -> write(xml, name, instances));
            xml.end();
        });
    }

    private void write(XmlText xml, String name, List<ListedInstance> instances) {
        xml.start("application");
        xml.text("name", name);
        instances.forEach(instance -> xml.element("instance", infos.info(instance)));
        xml.end();
    }

    private static Reply reply(java.util.function.Consumer<XmlText> content) {
        return Reply.list("application/xml", to -> XmlText.write(to, content));
    }
}
