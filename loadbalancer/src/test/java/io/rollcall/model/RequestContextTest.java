package io.rollcall.model;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RequestContextTest {
    @Test
    void ignoresCaseOfHeaderNamesButNotOfQueryNames() {
        RequestContext request = RequestContext.of("X-Canary", "true").and("?Debug", "1");

        assertThat(request.attribute("x-canary")).isEqualTo("true");
        assertThat(request.attribute("?Debug")).isEqualTo("1");
        assertThat(request.attribute("?debug")).isNull();
        assertThat(RequestContext.canonical("X-Canary")).isEqualTo("x-canary");
    }

    @Test
    void isImmutable() {
        RequestContext.Attributes original = RequestContext.of("a", "1");
        RequestContext.Attributes copy = original.and("b", "2").key("k");

        assertThat(original.attribute("b")).isNull();
        assertThat(original.key()).isNull();
        assertThat(copy.attribute("a")).isEqualTo("1");
        assertThat(copy.key()).isEqualTo("k");
        assertThat(RequestContext.empty().attribute("a")).isNull();
        assertThat(RequestContext.keyed("k").key()).isEqualTo("k");
    }

    @Test
    void hasNoKeyUnlessGivenOne() {
        RequestContext request = name -> null;

        assertThat(request.key()).isNull();
    }
}
