package dev.liveset.tools.whatif;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.SearchingPlanner;
import java.io.StringReader;
import java.util.regex.Pattern;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamReader;
import org.junit.jupiter.api.Test;

class PoolDiagramTest {
    private static String draw(PlannerPool pool) throws Exception {
        SearchingPlanner planner = new SearchingPlanner();
        String html = new PoolDiagram(pool, planner.maxHostFailuresToTolerate(pool), planner).html();
        String svg = html.substring(html.indexOf("<svg"), html.indexOf("</svg>") + 6);
        XMLStreamReader reader = XMLInputFactory.newDefaultFactory().createXMLStreamReader(new StringReader(svg));
        while (reader.hasNext()) {
            reader.next(); // Whatever the names are, it must be XML.
        }
        return html;
    }

    private static PlannerPool read(String text) {
        return CsvInventory.read("x.csv", text, new Warnings());
    }

    private static int count(String text, String part) {
        return text.split(Pattern.quote(part), -1).length - 1;
    }

    @Test
    void shouldShowTodayBesideTheLossThatBreaksThePlanInGib() throws Exception {
        String html = draw(read("host,h1,65536\nhost,h2,65536\nvm,db,24576,h1\nvm,big,49152,h2\n"));
        assertTrue(html.contains(">Today<") && html.contains(">After the loss of h2<"), html);
        assertTrue(html.contains(">24 GiB of 64 GiB<"), html);
        assertTrue(html.contains(">64 GiB<"), "the axis");
        assertTrue(html.contains("<h2>No room for 1 VM, 48 GiB</h2>"), html);
        assertEquals(1, count(html, "class=\"cross\""), "one host is lost");
        assertEquals(0, count(html, "MiB<"), html);
        String odd = draw(read("host,h1,65536\nhost,h2,65536\nvm,db,24576,h1\nvm,big,49153,h2\n"));
        assertTrue(odd.contains("big (48.1 GiB) needs 8193 MiB more on h1"), odd);
    }

    @Test
    void shouldCutNamesBetweenCharactersAndKeepThemText() throws Exception {
        assertEquals("ab\ud83d\udd25…yz", Svg.brief("ab\ud83d\udd25cdefghijklmnopqrstuvwxyz", 6));
        assertEquals("a\u0308…z", Svg.brief("a\u0308bcdefz", 3));
        assertEquals("short", Svg.brief("short", 5));
        String html = draw(read("host,<script>1</script>,8192\nvm,\"a\"\"><b>&amp;\u202e\",4096,<script>1</script>\n"));
        assertEquals(0, count(html, "<script>") + count(html, "<b>") + count(html, "\u202e"), html);
    }

    @Test
    void shouldStayReadableWith64HostsAnd5000Vms() throws Exception {
        PlannerPool.Builder pool = PlannerPool.builder();
        for (int h = 0; h < 64; h++) {
            pool.add(PlannerHost.of("host-" + h, 786_432));
        }
        for (int v = 0; v < 5_000; v++) {
            pool.add(PlannerVm.named("vm-" + v, v % 50 == 0 ? 65_536 : 1024 + v % 7 * 512)
                    .on(v % 64));
        }
        String html = draw(pool.build());
        assertEquals(128, count(html, "class=\"host\""), "each host twice");
        assertTrue(html.contains(" small VMs, "), "what would be too narrow is drawn together");
        assertTrue(html.length() < 500_000, () -> html.length() + " characters");
    }
}
