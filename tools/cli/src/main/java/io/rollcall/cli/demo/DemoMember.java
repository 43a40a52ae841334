package io.rollcall.cli.demo;

import io.rollcall.model.ServiceInstance;
import java.util.List;
import java.util.stream.Stream;

/** The definition of one instance in the demo scenario. */
record DemoMember(String id, String version, String env, String zone, int weight) {
    static final String SERVICE = "user-service";
    static final String HOST = "127.0.0.1";

    /** The instance that the demo kills. */
    static final DemoMember KILLED = new DemoMember("u-2", "1.4.0", "prod", "eu-1b", 100);
    /** The instance that the demo drains. */
    static final DemoMember DRAINED = new DemoMember("u-3", "1.4.0", "prod", "eu-1a", 50);
    /** The instance that joins during the demo. */
    static final DemoMember JOINING = new DemoMember("u-7", "2.0.0", "prod", "eu-1a", 50);
    /** A staging instance, which a production caller must never call. */
    static final DemoMember STAGING = new DemoMember("u-6-staging", "2.0.0", "staging", "eu-1a", 100);
    /** The instances that register when the demo starts. */
    static final List<DemoMember> INITIAL_MEMBERS = List.of(
            new DemoMember("u-1", "1.4.0", "prod", "eu-1a", 200),
            KILLED,
            DRAINED,
            new DemoMember("u-4", "1.4.0", "prod", "eu-1b", 150),
            new DemoMember("u-5", "2.0.0", "prod", "eu-1b", 100),
            STAGING);

    /** All instances, including the instance that joins later. */
    static final List<DemoMember> ALL =
            Stream.concat(INITIAL_MEMBERS.stream(), Stream.of(JOINING)).toList();

    /** Returns the instance to register for the given port. */
    ServiceInstance toInstance(int port) {
        return ServiceInstance.named(SERVICE)
                .id(id)
                .host(HOST)
                .port(port)
                .version(version)
                .env(env)
                .zone(zone)
                .weight(weight)
                .build();
    }
}
