package io.rollcall.spring.gatewayfilters;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/** The routes of a gateway. A route's name contains the names of its built-in filters. */
interface RouteTable {

    List<String> names();

    /** Returns the simple names of the classes that match a path pattern below Gateway's package. */
    static Stream<String> findGatewayClasses(String pattern) {
        try {
            Resource[] files = new PathMatchingResourcePatternResolver()
                    .getResources("classpath*:org/springframework/cloud/gateway/" + pattern + ".class");
            return Stream.of(files).map(file -> file.getFilename().replace(".class", ""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
