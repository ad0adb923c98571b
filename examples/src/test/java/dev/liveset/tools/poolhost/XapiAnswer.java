package dev.liveset.tools.poolhost;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** An answer to the liveset query. */
record XapiAnswer(String xml) {
    private static final Path JUDGED = Path.of("src/test/resources/xapi/answers");
    private static final Pattern HOST = Pattern.compile("(?s)<host>.*?</host>");

    /** Returns the shapes of the recorded answers that xapi's own parser has accepted. */
    static Set<String> acceptedShapes() throws IOException {
        Set<String> shapes = new HashSet<>();
        for (String verdict : Files.readAllLines(JUDGED.resolve("verdicts.txt"))) {
            String[] words = verdict.split(" ", 3);
            if (!verdict.startsWith("#") && words[1].equals("accepted")) {
                shapes.add(new XapiAnswer(Files.readString(JUDGED.resolve(words[0]))).shape());
            }
        }
        return shapes;
    }

    /** Returns the answer with each value replaced by its type, and without the counters that xapi ignores. */
    String shape() {
        return xml.replaceAll("(?s)<refused_by_local_host>.*</refused_by_local_host>", "")
                .replaceAll("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}", "ID")
                .replaceAll("(<\\w+_active_list_\\w+>)(\\s+ID)*\\s*<", "$1IDS<")
                .replaceAll("<xapi_error_string>[^<]*<", "<xapi_error_string>TEXT<")
                .replaceAll(">-?\\d{1,10}<", ">NUMBER<")
                .replaceAll(">(TRUE|FALSE)<", ">FLAG<");
    }

    /** Returns the ids of the hosts that have this flag set, in the order of the answer. */
    List<String> hostsWith(String flag) {
        return HOST.matcher(xml)
                .results()
                .filter(host -> host.group().contains("<" + flag + ">TRUE<"))
                .map(host -> host.group().replaceAll("(?s).*<HostID>(.*)</HostID>.*", "$1"))
                .toList();
    }
}
