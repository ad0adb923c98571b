package dev.liveset.daemon.page;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.examples.Browser;
import dev.liveset.member.Problem;
import dev.liveset.member.view.PaperViews;
import dev.liveset.recovery.VmRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The page of a pool by what a browser shows of it. */
@Tag("slow")
class PoolInBrowserTest {
    private static final String STATE = "document.getElementById('state').innerText";

    private static final String ALERTS = "document.getElementById('alerts').innerText";
    private static final String H3_IS_MISSED = ALERTS + ".includes('h3')";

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

    private static PageServer serve(FakePool pool) throws Exception {
        return PageServer.start(0, pool, directory.resolve("token"));
    }

    private static void show(PageServer server) throws Exception {
        browser.go("http://localhost:" + server.port() + "/");
        browser.await(STATE, "document.querySelectorAll('#hosts tbody tr').length>0");
    }

    private static String row(String table, int row) throws Exception {
        return browser.read("document.querySelector('#" + table + " tbody').rows[" + row + "].innerText")
                .replaceAll("\\s+", " ");
    }

    /** How many seconds the page takes to show another liveset. */
    private static double follows(FakePool pool, long liveset, String shown) throws Exception {
        long begin = System.nanoTime();
        pool.live(liveset);
        browser.await("''", shown);
        return (System.nanoTime() - begin) / 1e9;
    }

    @Test
    void shouldFollowThePoolByItselfWithinASecond() throws Exception {
        FakePool pool = new FakePool(3, 6);
        try (PageServer server = serve(pool)) {
            show(server);
            assertEquals(
                    "3 of 3 hosts online. Master: h1. HA is on. The pool can tolerate 2 host failures; the"
                            + " target is 1.",
                    browser.read(STATE));
            assertEquals("None.", browser.read(ALERTS));
            assertTrue(row("hosts", 0).startsWith("h1 ●online, master"), row("hosts", 0));
            assertEquals("events", browser.read("document.getElementById('vm-section').nextElementSibling.id"));
            // A busy machine may hold up one look at the page, not all of them.
            double soonest = Double.MAX_VALUE;
            for (int turn = 0; turn < 5 && soonest >= 1; turn++) {
                follows(pool, HostSet.firstHosts(3), "!" + H3_IS_MISSED);
                soonest = follows(pool, HostSet.firstHosts(2), H3_IS_MISSED);
            }
            assertTrue(soonest < 1, soonest + " s");
            String alerts = browser.read(ALERTS);
            assertTrue(alerts.contains("h3 stopped responding on both"), alerts);
            assertTrue(alerts.contains("VM vm3 is down:"), alerts);
            assertTrue(row("hosts", 2).contains("○offline"), row("hosts", 2));
            assertTrue(row("vms", 0).startsWith("vm3 ○down"), "what is amiss comes first");
        }
    }

    @Test
    void shouldForgetAHostThatIsRemovedWhileThePageIsOpen() throws Exception {
        FakePool pool = new FakePool(3, 1);
        try (PageServer server = serve(pool)) {
            show(server);
            pool.remove(1);
            browser.await(STATE, STATE + ".startsWith('2 of 2 hosts online')");
            assertTrue(row("hosts", 1).startsWith("h3 ●online"), row("hosts", 1));
            assertEquals("None.", browser.read(ALERTS));
        }
    }

    @Test
    void shouldChangeThePoolByKeyboardOnceTheTokenIsGiven() throws Exception {
        FakePool pool = new FakePool(3, 3);
        try (PageServer server = serve(pool)) {
            show(server);
            assertEquals("true", browser.read("document.querySelector('#vms select').disabled"));
            browser.press(Browser.TAB);
            assertEquals("token", browser.read("document.activeElement.id"));
            browser.type(Files.readString(directory.resolve("token")).strip());
            browser.press(Browser.TAB);
            assertEquals("Turn HA off", browser.read("document.activeElement.innerText"));
            browser.press(Browser.ENTER);
            assertEquals("Cancel", browser.read("document.activeElement.innerText"));
            assertEquals(List.of(), pool.commands);
            browser.press(Browser.TAB, Browser.ENTER);
            browser.await(STATE, STATE + ".includes('HA is off')");
            assertFalse(pool.table().haEnabled());
            assertEquals("HA: Done.", browser.read("document.getElementById('said').innerText"));

            browser.press(Browser.TAB);
            browser.press(Browser.UP, Browser.ENTER);
            browser.await(
                    STATE, "document.getElementById('said').innerText.startsWith('Host failures to tolerate: Done')");
            assertEquals(2, pool.table().hostFailuresToTolerate());

            browser.read("document.querySelector('#vms select').focus()");
            browser.press(Browser.DOWN);
            browser.await(STATE, "document.getElementById('said').innerText=='vm1: Done.'");
            assertEquals("BEST_EFFORT", pool.table().vms().get(0).protection().name());
        }
    }

    @Test
    void shouldSayThatAWrongTokenIsWrong() throws Exception {
        FakePool pool = new FakePool(2, 1);
        try (PageServer server = serve(pool)) {
            show(server);
            browser.point("#token", true);
            browser.type("guess");
            browser.press(Browser.TAB, Browser.ENTER);
            browser.press(Browser.TAB, Browser.ENTER);
            String said = browser.await(
                    "document.getElementById('said').innerText", "document.getElementById('said').innerText.length>5");
            assertTrue(said.startsWith("HA: Wrong token"), said);
            assertTrue(pool.table().haEnabled());
        }
    }

    @Test
    void shouldShowNamesWithMarkupAsTheyWereTyped() throws Exception {
        String name = "<img src=x onerror=alert(1)> \"&amp;\"";
        FakePool pool = new FakePool(2, 0);
        pool.vms(List.of(FakePool.vm(1, name, 1)));
        pool.news.add(new PageJson.Item(0, name, ""));
        try (PageServer server = serve(pool)) {
            show(server);
            assertEquals(name, browser.read("document.querySelector('#vms tbody th').textContent"));
            assertEquals("0", browser.read("document.images.length"));
            assertTrue(
                    browser.read("document.getElementById('news').textContent").endsWith(name));
        }
    }

    @Test
    void shouldStayReadableWith64HostsAnd4000Vms() throws Exception {
        FakePool pool = new FakePool(64, 4_000);
        try (PageServer server = serve(pool)) {
            show(server);
            assertEquals("64", browser.read("document.querySelectorAll('#hosts tbody tr').length"));
            String height = browser.read("document.getElementById('hosts').offsetHeight");
            assertTrue(Integer.parseInt(height) < 1_400, () -> height + " pixels for 64 hosts");
            assertEquals("1–50 of 4000 VMs", browser.read("document.getElementById('shown').innerText"));
            click("#find");
            browser.type("vm3999");
            browser.await(STATE, "document.querySelectorAll('#vms tbody tr').length==1");
            assertTrue(row("vms", 0).startsWith("vm3999 ●running h31 2 GiB"), row("vms", 0));
            for (String scheme : List.of("light", "dark")) {
                browser.prefer(scheme);
                assertEquals("", browser.faintTexts(), scheme);
            }
            String own = "http://localhost:" + server.port() + "/";
            for (String address : browser.loaded().split(" ", -1)) {
                assertTrue(address.startsWith(own), address);
            }
        }
    }

    @Test
    void shouldSayWhenTheHostDoesNotAnswer() throws Exception {
        try (PageServer server = serve(new FakePool(2, 0))) {
            show(server);
        }
        assertTrue(browser.await(STATE, STATE + ".includes('has not answered')").contains("shows its last report"));
    }

    private static void signIn() throws Exception {
        browser.point("#token", true);
        browser.type(Files.readString(directory.resolve("token")).strip());
    }

    private static void click(String selector) throws Exception {
        browser.read("document.querySelector('" + selector + "').scrollIntoView({block:'center'})");
        browser.point(selector, true);
    }

    private static void awaitAccepted(String command) throws Exception {
        browser.await(STATE, "document.getElementById('said').innerText=='" + command + ": Accepted.'");
    }

    @Test
    void shouldStartStopAndMigrateVmsAndSetMaintenance() throws Exception {
        FakePool pool = new FakePool(3, 0);
        VmRecord db = FakePool.vm(1, "db", 1);
        VmRecord mail = FakePool.vm(2, "mail", 0).withDesired(false).withAssignment(null);
        pool.vms(List.of(db, mail));
        try (PageServer server = serve(pool)) {
            show(server);
            assertTrue(row("hosts", 1).startsWith("h2 ●online 2 GiB of 16 GiB 1 VM "), row("hosts", 1));
            signIn();
            click("#vms .stop");
            click("#no");
            click("#vms .migrate");
            browser.read("document.getElementById('target').value='h3'");
            click("#yes");
            awaitAccepted("Migrate db to h3");
            click("#vms .stop");
            click("#yes");
            awaitAccepted("Stop db");
            click("#vms tr:nth-child(2) .start");
            awaitAccepted("Start mail");
            click("#hosts tr:nth-child(2) .actions button");
            click("#yes");
            awaitAccepted("Maintenance on h2");
            assertEquals(
                    List.of(
                            "vm migrate " + db.vm() + " h3",
                            "vm stop " + db.vm(),
                            "vm start " + mail.vm(),
                            "host drain h2"),
                    pool.commands);
        }
    }

    @Test
    void shouldFitAPhoneWithLongNamesAndAFailover() throws Exception {
        FakePool pool = new FakePool(3, 0);
        pool.vms(List.of(FakePool.vm(1, "x".repeat(63), 0), FakePool.vm(2, "mail server", 1), FakePool.vm(3, "db", 2)));
        pool.live(HostSet.firstHosts(2));
        pool.failovers.add(new PageJson.Item(0, "1 VM restarted on h2 in 21 s.", "On h2: mail server."));
        try (PageServer server = serve(pool)) {
            show(server);
            signIn();
            assertTrue(browser.read("document.getElementById('failover').innerText")
                    .contains("On h2: mail server."));
            for (int width : List.of(320, 390, 1_000)) {
                browser.width(width);
                assertEquals("true", browser.read("document.documentElement.scrollWidth<=" + width), width + " px");
            }
        } finally {
            browser.width(0);
        }
    }

    @Test
    void keepsTheTokenAndWhatTheUserIsEditingWhileThePoolChanges() throws Exception {
        FakePool pool = new FakePool(3, 3);
        try (PageServer server = serve(pool)) {
            show(server);
            signIn();
            show(server);
            browser.read("document.getElementById('tolerate').focus()");
            browser.press(Browser.UP);
            browser.read("document.querySelector('#vms select').focus()");
            follows(pool, HostSet.firstHosts(2), H3_IS_MISSED);
            assertEquals("Protection of vm1", browser.read("document.activeElement.ariaLabel"));

            click("[type=submit]");
            browser.await(STATE, "document.getElementById('said').innerText.endsWith('Done.')");
            assertEquals(List.of("ha tolerate 2"), pool.commands);
        }
    }

    @Test
    void ranksProblemsAndSortsAndPagesThreeHundredVms() throws Exception {
        FakePool pool = new FakePool(4, 300);
        pool.otherProblems.add(PaperViews.problem(Problem.Code.VM_MISPLACED, "vm1 is not on a preferred host."));
        pool.racks("a1", "a1", "b2", "b2");
        pool.live(HostSet.firstHosts(3));
        pool.news.add(new PageJson.Item(0, "h1 is master.", ""));
        try (PageServer server = serve(pool)) {
            show(server);
            assertEquals(
                    "critical,notice",
                    browser.read("[...new Set([...document.querySelectorAll('#alerts li')].map(li=>li.className))]"));
            assertEquals("true", browser.read("document.getElementById('vms').offsetTop<innerHeight"));
            assertTrue(browser.read("document.body.innerText").contains("/srv/nfs/liveset/statefile (accessible)"));
            assertTrue(row("hosts", 0).startsWith("h1 ●online, master a1"), row("hosts", 0));
            assertEquals("", browser.faintTexts());

            click("[data-sort=name]");
            click("#next");
            assertTrue(row("vms", 0).startsWith("vm51 ●running h3 2 GiB 0"), row("vms", 0));
            click("[data-sort=name]");
            assertTrue(row("vms", 0).startsWith("vm300 "), row("vms", 0));
        }
    }
}
