package io.rollcall.mock.internal.dialect.eureka;

import io.rollcall.mock.internal.dialect.DialectJson;
import io.rollcall.mock.internal.dialect.Reply;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/** Serializes Eureka responses as JSON. Immutable. */
record JsonDocuments(InstanceInfos infos) implements EurekaDocuments {
    @Override
    public Reply instance(ListedInstance instance) {
        return Reply.json(200, DialectJson.bytes(DialectJson.object().set("instance", infos.toJson(instance))));
    }

    @Override
    public Reply application(String name, List<ListedInstance> instances) {
        return DialectJson.streamingReply(json -> {
            json.writeStartObject();
            json.writeName("application");
            write(json, name, instances);
            json.writeEndObject();
        });
    }

    @Override
    public Reply applications(String version, String hash, Map<String, List<ListedInstance>> applications) {
        return DialectJson.streamingReply(json -> {
            json.writeStartObject();
            json.writeObjectPropertyStart("applications");
            json.writeStringProperty("versions__delta", version);
            json.writeStringProperty("apps__hashcode", hash);
            json.writeArrayPropertyStart("application");
            applications.forEach((name, instances) -> write(json, name, instances));
            json.writeEndArray();
            json.writeEndObject();
            json.writeEndObject();
        });
    }

    private void write(JsonGenerator json, String name, List<ListedInstance> instances) {
        json.writeStartObject();
        json.writeStringProperty("name", name);
        json.writeArrayPropertyStart("instance");
        instances.forEach(instance -> json.writeTree(infos.toJson(instance)));
        json.writeEndArray();
        json.writeEndObject();
    }
}
