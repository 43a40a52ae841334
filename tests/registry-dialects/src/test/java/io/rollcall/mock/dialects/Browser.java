package io.rollcall.mock.dialects;

import io.rollcall.testing.process.Prerequisite;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.logging.Level;
import org.openqa.selenium.By;
import org.openqa.selenium.Dimension;
import org.openqa.selenium.Point;
import org.openqa.selenium.Rectangle;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;
import org.openqa.selenium.remote.CommandInfo;
import org.openqa.selenium.remote.HttpCommandExecutor;
import org.openqa.selenium.remote.RemoteExecuteMethod;
import org.openqa.selenium.remote.RemoteWebDriver;
import org.openqa.selenium.remote.http.HttpMethod;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Runs the Chromium from {@code .ci/install-chromium} in headless mode, with a temporary profile. */
final class Browser implements AutoCloseable {
    private static final JsonMapper JSON = new JsonMapper();
    private static final String DEVTOOLS_COMMAND = "executeCdpCommand";

    private final ChromeDriverService service;
    private final RemoteWebDriver driver;
    private final String firstTab;

    private Browser(ChromeDriverService service, RemoteWebDriver driver) {
        this.service = service;
        this.driver = driver;
        this.firstTab = driver.getWindowHandle();
    }

    static Browser start() throws IOException {
        Path chromium = requireProgram("/usr/bin/chromium");
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(requireProgram("/usr/bin/chromedriver").toFile())
                .usingAnyFreePort()
                .build();
        service.start();
        try {
            CommandInfo devTools = new CommandInfo("/session/:sessionId/goog/cdp/execute", HttpMethod.POST);
            HttpCommandExecutor executor =
                    new HttpCommandExecutor(Map.of(DEVTOOLS_COMMAND, devTools), service.getUrl());
            return new Browser(service, new RemoteWebDriver(executor, options(chromium)));
        } catch (RuntimeException failure) {
            service.stop();
            throw failure;
        }
    }

    private static Path requireProgram(String path) {
        return Prerequisite.program(Path.of(path), ".ci/install-chromium");
    }

    private static ChromeOptions options(Path chromium) {
        LoggingPreferences logs = new LoggingPreferences();
        logs.enable(LogType.BROWSER, Level.ALL);
        logs.enable(LogType.PERFORMANCE, Level.ALL);
        ChromeOptions options = new ChromeOptions();
        options.setBinary(chromium.toFile());
        options.setCapability(ChromeOptions.LOGGING_PREFS, logs);
        options.setPageLoadTimeout(Duration.ofMinutes(1));
        options.addArguments(
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-quic",
                "--disable-dev-shm-usage",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                // Use one process for all pages and no GPU process, because each process takes 0.5 s to start.
                "--renderer-process-limit=1",
                "--disable-site-isolation-trials",
                "--in-process-gpu",
                "--window-size=1280,900");
        return options;
    }

    void open(String url) {
        driver.get(url);
    }

    /**
     * Returns the visible text of each matching element. Reads all elements in one step, because the page keeps
     * changing.
     */
    List<String> texts(String selector) {
        Object result = driver.executeScript(
                "return [...document.querySelectorAll(arguments[0])].filter(e => e.checkVisibility()).map(e => e.innerText)",
                selector);
        return ((List<?>) Objects.requireNonNull(result))
                .stream().map(String::valueOf).toList();
    }

    WebElement find(String selector) {
        return driver.findElement(By.cssSelector(selector));
    }

    Object run(String script) {
        return Objects.requireNonNullElse(driver.executeScript(script), "nothing");
    }

    Point centerOf(String selector) {
        Rectangle box = find(selector).getRect();
        return new Point(box.x + box.width / 2, box.y + box.height / 2);
    }

    /**
     * Clicks whatever is at a position. The page sees {@code time} as the time of the click, however slow the machine
     * is.
     *
     * @param clickCount 2 for the second click of a double click
     */
    void click(Point position, Instant time, int clickCount) {
        for (String type : List.of("mousePressed", "mouseReleased")) {
            Map<String, Object> event = Map.of(
                    "type",
                    type,
                    "button",
                    "left",
                    "x",
                    position.x,
                    "y",
                    position.y,
                    "clickCount",
                    clickCount,
                    "timestamp",
                    time.toEpochMilli() / 1e3);
            new RemoteExecuteMethod(driver)
                    .execute(DEVTOOLS_COMMAND, Map.of("cmd", "Input.dispatchMouseEvent", "params", event));
        }
    }

    /** Opens an empty tab, which hides the current tab. */
    void openTab() {
        driver.switchTo().newWindow(WindowType.TAB);
    }

    /** Closes all other tabs. */
    void returnToFirstTab() {
        for (String tab : driver.getWindowHandles()) {
            if (!tab.equals(firstTab)) {
                driver.switchTo().window(tab).close();
            }
        }
        driver.switchTo().window(firstTab);
    }

    /** Resizes the browser window. */
    void resize(int width, int height) {
        driver.manage().window().setSize(new Dimension(width, height));
    }

    String title() {
        return Objects.requireNonNullElse(driver.getTitle(), "");
    }

    /** Returns the console messages since the last call, including security policy violations. */
    List<String> console() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .map(LogEntry::getMessage)
                .toList();
    }

    /** Returns the URLs that the browser has requested since the last call. */
    List<String> requests() {
        return driver.manage().logs().get(LogType.PERFORMANCE).getAll().stream()
                .map(entry -> JSON.readTree(entry.getMessage()).path("message"))
                .filter(event -> event.path("method").asString("").equals("Network.requestWillBeSent"))
                .map(event -> event.at("/params/request/url").asString(""))
                .toList();
    }

    /** Returns the accessibility violations that axe-core finds, with their rules and elements. */
    List<String> accessibilityFaults() {
        driver.executeScript(resource("/axe.min.js"));
        Object result =
                driver.executeAsyncScript("const done = arguments[0]; axe.run().then(result => done(JSON.stringify("
                        + "result.violations.map(fault => fault.id + ': ' + fault.nodes.map(node => node.target)))))");
        return JSON.readTree(String.valueOf(result))
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    private static String resource(String name) {
        try (InputStream in = Objects.requireNonNull(Browser.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            driver.quit();
        } finally {
            service.stop();
        }
    }
}
