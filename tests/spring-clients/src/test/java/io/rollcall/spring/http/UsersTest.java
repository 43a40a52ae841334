package io.rollcall.spring.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.test.web.client.match.MockRestRequestMatchers.requestTo;
import static org.springframework.test.web.client.response.MockRestResponseCreators.withSuccess;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.restclient.test.autoconfigure.RestClientTest;
import org.springframework.http.MediaType;
import org.springframework.test.web.client.MockRestServiceServer;

/** Like the one in docs/guides/testing.md: there is neither a registry nor a Rollcall. */
@RestClientTest(Users.class)
class UsersTest {
    @Test
    void findsAUser(@Autowired Users users, @Autowired MockRestServiceServer server) {
        server.expect(requestTo("http://user-service/users/42")).andRespond(withSuccess("Ada", MediaType.TEXT_PLAIN));

        assertThat(users.find("42")).isEqualTo("Ada");
    }
}
