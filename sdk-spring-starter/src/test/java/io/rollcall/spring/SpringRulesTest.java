package io.rollcall.spring;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.rollcall.testing.rules.SpringRules;
import org.junit.jupiter.api.Test;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.ApplicationObjectSupport;

/** Checks that the shared rules for Spring can fail. The test kit has no Spring dependency, so the test is here. */
class SpringRulesTest {
    @Test
    void rejectsFinalBeanThatInheritsSpringInterface() {
        JavaClasses fixtures = new ClassFileImporter().importClasses(FinalBean.class, Beans.class);

        assertThatThrownBy(() -> SpringRules.BEANS_CAN_BE_PROXIED.check(fixtures))
                .hasMessageContaining("FinalBean> has modifier FINAL");
    }

    static final class FinalBean extends ApplicationObjectSupport {}

    static class Beans {
        @Bean
        FinalBean finalBean() {
            return new FinalBean();
        }
    }
}
