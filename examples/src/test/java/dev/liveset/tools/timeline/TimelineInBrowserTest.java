package dev.liveset.tools.timeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.Browser;
import dev.liveset.sim.RunReport;
import dev.liveset.sim.runs.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The timeline by what a browser shows of it. */
@Tag("slow")
class TimelineInBrowserTest {
    private static final String BAR = ".lane:not(.axis,.pool) li";

    @TempDir
    static Path directory;

    private static Browser browser;

    @BeforeAll
    static void open() throws Exception {
        browser = Browser.open(directory);
    }

    @AfterAll
    static void close() throws Exception {
        if (browser != null) {
            browser.close();
        }
    }

    private static void show(Incident incident) throws Exception {
        Path file = Files.writeString(directory.resolve("incident.html"), IncidentPage.html("Test", List.of(incident)));
        browser.go(file.toUri().toString());
    }

    /** The first host loses its power, and its VM goes on elsewhere. */
    private static Incident crash(int hosts) {
        Scenario scenario = Scenario.of(
                        Map.of("hosts", String.valueOf(hosts), "vms", "2"),
                        List.of("20 power-off h1 for 8", "33 expect-online all"),
                        key -> "In the setup, ")
                .get(0);
        RunReport report = scenario.play();
        return SimLogParser.read(
                "crash",
                scenario.pool().hosts().stream().map(host -> host.name()).toList(),
                report.story(),
                scenario.beginSeconds());
    }

    private static String bar(String host, String look) {
        return ".lane ul[aria-label='" + host + "'] li." + look;
    }

    @Test
    void shouldTellWhyByMouseAndByKeyboard() throws Exception {
        show(crash(3));
        assertEquals("off", browser.read("document.querySelector(\"" + bar("h1", "off") + "\").innerText"));
        browser.point(bar("h1", "off"), false);
        String why = browser.read("document.getElementById('why').innerText");
        assertTrue(why.contains("h1 off: its power was cut"), why);

        for (int tabs = 0;
                tabs < 8 && !browser.read("document.activeElement.tagName").equals("LI");
                tabs++) {
            browser.press(Browser.TAB);
        }
        String before = browser.read("document.getElementById('why').innerText");
        browser.press(Browser.DOWN, Browser.RIGHT);
        String focused = browser.read("document.activeElement.getAttribute('aria-label')");
        assertEquals(focused, browser.read("document.getElementById('why').innerText"));
        assertTrue(!focused.equals(before) && !focused.equals("null"), focused);
    }

    @Test
    void shouldKeepTheTimeInPlaceWhileItZooms() throws Exception {
        show(crash(3));
        String width = "Math.round(document.querySelector(\"" + bar("h1", "off") + "\").offsetWidth)";
        int narrow = Integer.parseInt(browser.read(width));
        String view = "document.querySelector('.view')";
        assertEquals("true", browser.read(view + ".scrollWidth<=" + view + ".clientWidth+1"), "all of it is shown");
        browser.point(bar("h1", "off"), true);
        browser.press("+", "+", "+");
        int wide = Integer.parseInt(browser.read(width));
        assertTrue(wide > 3 * narrow, narrow + " and then " + wide + " pixels");
        String ticks = browser.read("[...document.querySelectorAll('.axis li')].map(tick=>tick.innerText).join(' ')");
        assertTrue(ticks.split(" ", -1).length > 3, ticks);
        browser.press("0");
        assertEquals(narrow, Integer.parseInt(browser.read(width)));
    }

    @Test
    void shouldShowMarkupInNamesAndLoadNothing() throws Exception {
        String name = "<img src=x onerror=document.title=1>&amp;";
        Incident incident = new Incident("names", List.of(name, "h2"));
        incident.online(1, 0, name);
        incident.vmRuns(2, 0, name, "");
        incident.lasts(0, 10);
        show(incident);
        assertEquals(name, browser.read("document.querySelector('.vm-runs b').textContent"));
        assertEquals(name, browser.read("document.querySelectorAll('.lane h3')[2].textContent"));
        assertEquals("Test", browser.read("document.title"));
        assertEquals("", browser.loaded());
    }

    @Test
    @Tag("release")
    void shouldBeReadableWith64HostsAndInTheDark() throws Exception {
        Incident incident = crash(64);
        String html = IncidentPage.html("64 hosts", List.of(incident));
        assertTrue(html.length() < 400_000, () -> html.length() + " characters");
        show(incident);
        assertEquals("66", browser.read("document.querySelectorAll('.lane').length"), "with the axis and the pool");
        String heights = "[...document.querySelectorAll('.lane')].map(lane=>lane.offsetHeight)";
        int highest = Integer.parseInt(browser.read("Math.max(..." + heights + ".slice(2))"));
        assertTrue(highest <= 60, highest + " pixels");
        String cut =
                "[...document.querySelectorAll('.lane h3')].filter(name=>name.scrollWidth>name.clientWidth).length";
        assertEquals("0", browser.read(cut));
        assertEquals(
                "true",
                browser.read("parseFloat(getComputedStyle(document.querySelector('" + BAR + "')).fontSize)>=11"));
        for (String scheme : List.of("light", "dark")) {
            browser.prefer(scheme);
            assertEquals("", browser.faintTexts(), scheme);
        }
    }
}
