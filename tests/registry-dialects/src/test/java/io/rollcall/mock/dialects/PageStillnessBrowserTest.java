package io.rollcall.mock.dialects;

import static org.assertj.core.api.Assertions.assertThat;

import io.rollcall.mock.MockRegistry;
import io.rollcall.mock.MockRegistryBuilder;
import io.rollcall.mock.instance.RegisteredStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Tests that the web UI keeps still while somebody reads it. {@code -Drollcall.fuzz.seed} selects other changes. */
class PageStillnessBrowserTest extends AbstractPageTest {
    private static final long SEED = Long.getLong("rollcall.fuzz.seed", 1);
    private static final int FOCUSED = 11;
    private static final int SELECTED = 40;

    @Test
    @Tag("daily-seed")
    void keepsSelectionFocusAndScrollPositionDuringRandomChanges(@TempDir Path folder) {
        MockRegistryBuilder builder =
                MockRegistry.builder().ttl(Duration.ofHours(1)).dataDirectory(folder);
        startOnFixedPort(builder);
        Random random = new Random(SEED);
        IntStream.range(10, 70).forEach(number -> registerRandomly(number, random));
        register("users", "u-1");
        open(registry);
        browser.run("""
                document.querySelector('#services > :last-child').open = false;
                document.querySelector('[aria-label="Drain o-%d of orders"]').focus();
                window.row = document.querySelector('[aria-label="Drain o-%d of orders"]').closest('tr');
                row.scrollIntoView();
                getSelection().selectAllChildren(row.querySelector('.entry[data-key=team]'));
                """.formatted(FOCUSED, SELECTED));

        for (int round = 1; round <= 12; round++) {
            if (round % 6 == 0) {
                restartAs(builder);
            }
            for (int step = 0; step < 5; step++) {
                changeRandomly(random.nextInt(10, 70), random);
            }
            registerRandomly(FOCUSED, random);
            registerRandomly(SELECTED, random);
            String marker = "round-" + round;
            register("users", marker);
            eventually(() -> assertThat(changes("#log li")).startsWith("users: " + marker + " joined"));

            assertThat(browser.run("""
                    return [getSelection(), document.activeElement.ariaLabel, Math.abs(row.getBoundingClientRect().top) < 2,
                        document.querySelector('#services > :last-child').open].join()"""))
                    .as("seed %d, round %d", SEED, round)
                    .isEqualTo("team=core,Drain o-%d of orders,true,false".formatted(FOCUSED));
        }
    }

    private void changeRandomly(int number, Random random) {
        if (number != FOCUSED && number != SELECTED && random.nextBoolean()) {
            registry.deregister("orders", "o-" + number);
        } else {
            registerRandomly(number, random);
        }
    }

    private void registerRandomly(int number, Random random) {
        registry.register(instance("orders", "o-" + number)
                .status(RegisteredStatus.values()[random.nextInt(RegisteredStatus.values().length)])
                .metadata("version", "1." + random.nextInt(3))
                .metadata("key-" + random.nextInt(3), "value")
                .metadata("team", "core")
                .build());
    }

    @Test
    void keepsSelectedRequestWhileHundredsArrive() throws Exception {
        send("GET", "/services/orders/instances", "");
        open(registry);
        browser.find("#see-requests").click();
        browser.run("getSelection().selectAllChildren(document.querySelector('#received td:nth-child(2)'))");

        for (int i = 0; i < 150; i++) {
            send("GET", "/services", "");
        }

        eventually(() -> assertThat(browser.texts("#received tr")).hasSize(101));
        assertThat(browser.run("return getSelection().toString().trim()")).isEqualTo("instances");
    }

    @Test
    void movesFocusToCardAndThenToMainPartIfInstancesExpire() {
        register("orders", "o-1");
        register("orders", "o-2");
        open(registry);

        browser.find("[aria-label='Expire o-1 of orders']").sendKeys(Keys.ENTER);
        awaitTexts(".badge", "UP");
        assertThat(browser.run("return document.activeElement.tagName")).isEqualTo("SUMMARY");

        browser.find("[aria-label='Expire o-2 of orders']").sendKeys(Keys.ENTER);
        awaitTexts(".badge");
        assertThat(browser.run("return document.activeElement.tagName")).isEqualTo("MAIN");
    }

    @Test
    void keepsCardOpenIfItsServiceReturnsAfterRestart() {
        Runnable registerAll = () -> IntStream.range(10, 30).forEach(i -> register("svc-" + i, "i-" + i));
        registerAll.run();
        open(registry);
        browser.find("#services summary").click();

        registry.restartEmpty();
        awaitTexts("#services h2");
        registerAll.run();

        awaitTexts(".rows tbody th > bdi", "i-10");
    }

    @Test
    void reportsFailedCommandInsideWindow() {
        IntStream.range(10, 70).forEach(number -> register("orders", "o-" + number));
        open(registry);
        registry.stop();

        browser.find("[aria-label='Drain o-69 of orders']").sendKeys(Keys.ENTER);

        eventually(() -> assertThat(browser.find("#failure").getText()).contains("“Drain o-69 of orders” failed"));
        assertThat(browser.run("""
                const box = document.querySelector('#failure').getBoundingClientRect();
                return scrollY > 0 && box.top >= 0 && box.bottom <= innerHeight""")).isEqualTo(true);
        assertThat(browser.accessibilityFaults()).isEmpty();
    }

    @Test
    void showsLongMetadataKeyOnOneLine() {
        register("orders", "o-1", "eureka.renewalIntervalInSecs", "30", "management.context-path", "/actuator");
        open(registry);

        assertThat(browser.run("""
                return [...document.querySelectorAll('.entry bdi')].map(part => part.getClientRects().length).join()""")).isEqualTo("1,1,1,1");
    }
}
