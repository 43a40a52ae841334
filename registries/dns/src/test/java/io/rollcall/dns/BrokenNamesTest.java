package io.rollcall.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rollcall.Rollcall;
import io.rollcall.registry.RegistryException;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Type;

/** Tests name servers that respond, but cannot resolve a name. */
class BrokenNamesTest {
    private static Rollcall connect(FakeNameServer... servers) {
        return Rollcall.builder()
                .registry(Arrays.stream(servers)
                        .map(server -> server.uri("port=80&domain=shop.test").toString())
                        .toArray(String[]::new))
                .registryTimeout(Duration.ofSeconds(30))
                .lookupTimeout(Duration.ofSeconds(30))
                .build();
    }

    private static byte[] respondByName(Message query) throws IOException {
        return switch (query.getQuestion().getName().getLabelString(0).replaceAll("-.*", "")) {
            case "orders" -> FakeNameServer.address(query, "10.0.0.1");
            case "target" -> Objects.requireNonNull(FakeNameServer.targets(query, 1));
            case "conflict" -> FakeNameServer.twoAliases(query);
            case "loop", "a" -> FakeNameServer.nextAlias(query);
            default -> FakeNameServer.failure(query, Rcode.SERVFAIL);
        };
    }

    @ParameterizedTest
    @ValueSource(strings = {"servfail", "target", "conflict", "loop"})
    void findsServiceAfterOtherNamesHaveFailed(String fault) throws IOException {
        try (FakeNameServer server = FakeNameServer.start(BrokenNamesTest::respondByName);
                Rollcall rollcall = connect(server)) {
            for (String service : new String[] {fault + "-1", fault + "-2", fault + "-3"}) {
                assertThatThrownBy(() -> rollcall.service(service).choose())
                        .isInstanceOf(RegistryException.class)
                        .hasMessageNotContaining("circuit breaker");
            }

            assertThat(rollcall.service("orders").instances()).hasSize(1);
        }
    }

    @Test
    void reportsReferralAsFailure() throws IOException {
        try (FakeNameServer server = FakeNameServer.start(FakeNameServer::nameServerOnly);
                Rollcall rollcall = connect(server)) {
            assertThatThrownBy(() -> rollcall.service("orders").instances())
                    .isInstanceOf(RegistryException.class)
                    .hasMessageContaining("referral");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {Flags.AA, Flags.RA})
    void readsEmptyAnswerThatNamesServerAsNoRecord(int flag) throws IOException {
        try (FakeNameServer server =
                        FakeNameServer.start(query -> query.getQuestion().getType() == Type.SRV
                                ? FakeNameServer.nameServerOnly(query, flag)
                                : FakeNameServer.address(query, "10.0.0.1"));
                Rollcall rollcall = connect(server)) {
            assertThat(rollcall.service("orders").instances()).hasSize(1);
        }
    }
}
