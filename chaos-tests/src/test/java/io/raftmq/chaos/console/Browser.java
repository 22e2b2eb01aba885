package io.raftmq.chaos.console;

import static org.junit.jupiter.api.Assumptions.abort;

import com.sun.security.auth.module.UnixSystem;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.JavascriptException;
import org.openqa.selenium.NoSuchElementException;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.remote.RemoteWebDriver;

/** Headless Chromium that can reach only loopback. Elements are named by CSS selectors, and are waited for. */
public final class Browser implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(50);
    /** The driver has no exception type for a command during which the next page replaced the current one. */
    private static final Pattern NAVIGATED = Pattern.compile(
            "aborted by navigation|no such execution context|Cannot find context|does not belong to the document");

    private final ChromeDriverService service;
    private final RemoteWebDriver driver;

    /** Skips the test if a program is missing. The driver is started here, so Selenium's manager has nothing to find. */
    public Browser(Path profile, String host) throws IOException {
        ChromeOptions options = new ChromeOptions()
                .setBinary(find("chromium"))
                .addArguments(
                        "--headless",
                        "--disable-gpu",
                        "--disable-quic",
                        "--no-first-run",
                        "--disable-background-networking",
                        "--disable-component-update",
                        "--disable-sync",
                        "--disable-dev-shm-usage",
                        "--no-proxy-server",
                        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE " + host.replaceAll("[\\[\\]]", ""),
                        "--accept-lang=en",
                        "--window-size=1280,900",
                        "--user-data-dir=" + profile);
        if (new UnixSystem().getUid() == 0) {
            options.addArguments("--no-sandbox"); // it does not start as root otherwise
        }
        options.setExperimentalOption(
                "prefs", Map.of("credentials_enable_service", false, "profile.password_manager_leak_detection", false));
        options.setCapability("goog:loggingPrefs", Map.of(LogType.BROWSER, "ALL"));
        service = new ChromeDriverService.Builder()
                .usingDriverExecutable(find("chromedriver"))
                .usingAnyFreePort()
                .withTimeout(PATIENCE)
                .build();
        service.start();
        try {
            driver = new RemoteWebDriver(service.getUrl(), options, false);
        } catch (RuntimeException e) {
            service.stop();
            throw e;
        }
    }

    private static File find(String program) {
        String given = System.getProperty("raftmq." + program);
        if (given != null) {
            return new File(given);
        }
        String directories = System.getenv("PATH")
                + File.pathSeparator
                + Path.of(System.getProperty("raftmq.deploy", "../deploy"))
                        .toAbsolutePath()
                        .normalize()
                        .resolveSibling("target/ci-tools/browser/bin");
        return Stream.of(directories.split(File.pathSeparator, -1))
                .map(directory -> new File(directory, program))
                .filter(File::canExecute)
                .findFirst()
                .orElseGet(() -> abort(program + " is not on the PATH: run .ci/install-browser, or set -Draftmq."
                        + program + "=FILE"));
    }

    public void open(String url) {
        driver.get(url);
    }

    public void forgetLogin() {
        driver.manage().deleteAllCookies();
    }

    public void click(String selector) {
        use(selector, WebElement::click);
    }

    /** Clicks an uncovered element by script. The mouse would miss if a refresh or a dialog's growing command line moved the element just then. */
    public void press(String selector) {
        use(selector, element -> run("""
                const target = arguments[0];
                target.scrollIntoView({block: 'center', inline: 'center', behavior: 'instant'});
                const box = target.getClientRects()[0];
                if (!target.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2))) {
                  throw new Error('covered');
                }
                target.click();
                """, element));
    }

    /** Replaces the field's content. */
    public void type(String selector, CharSequence... keys) {
        use(selector, field -> {
            field.clear();
            field.sendKeys(keys);
        });
    }

    /** The visible text of all matching elements, one per line. */
    public String text(String selector) {
        return (String) run(
                "return [...document.querySelectorAll(arguments[0])].map(each => each.innerText).join('\\n')",
                selector);
    }

    public long count(String selector) {
        return (Long) run("return document.querySelectorAll(arguments[0]).length", selector);
    }

    public void awaitText(String selector, String part) {
        await(selector + " contains " + part, () -> text(selector).contains(part));
    }

    public void await(String what, BooleanSupplier condition) {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!holds(condition)) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError("not within " + PATIENCE + ": " + what + "; " + driver.getCurrentUrl()
                        + " shows:\n" + text("body") + "\nlog: " + takeLog());
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private static boolean holds(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (NoSuchElementException | StaleElementReferenceException | JavascriptException loading) {
            return false;
        } catch (WebDriverException e) {
            if (NAVIGATED.matcher(String.valueOf(e.getRawMessage())).find()) {
                return false;
            }
            throw e;
        }
    }

    public Object run(String script, Object... arguments) {
        return driver.executeScript(script, arguments);
    }

    /** The lines of any level that the browser has logged since the last call. */
    public List<String> takeLog() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> !entry.getMessage().startsWith("chrome://")) // its own start page
                .map(LogEntry::toString)
                .toList();
    }

    /** Waits for the page's script too, which handles the clicks. */
    private void use(String selector, Consumer<WebElement> action) {
        await(selector + " exists and is not covered", () -> {
            WebElement element = driver.findElement(By.cssSelector(selector));
            if (!"complete".equals(run("return document.readyState"))) {
                return false;
            }
            action.accept(element);
            return true;
        });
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
