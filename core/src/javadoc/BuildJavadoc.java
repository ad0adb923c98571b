import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.node.Heading;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;
import org.commonmark.renderer.text.TextContentRenderer;

/**
 * Builds one Javadoc site for all library modules, with the manual as HTML in its folder {@code manual}. It is
 * a single site, so that links between modules and to the manual work without a web server. The release
 * profile runs this file with the root of the source tree and the output directory as arguments.
 */
final class BuildJavadoc {
    private static final Map<String, String> MODULE_FOLDERS = Map.ofEntries(
            Map.entry("dev.liveset.observer", "core/observer"),
            Map.entry("dev.liveset.base", "core/base"),
            Map.entry("dev.liveset.heartbeat", "core/heartbeat"),
            Map.entry("dev.liveset.statefile", "core/statefile"),
            Map.entry("dev.liveset.fencing", "core/fencing"),
            Map.entry("dev.liveset.quorum", "core/quorum"),
            Map.entry("dev.liveset.planner", "core/planner"),
            Map.entry("dev.liveset.recovery", "core/recovery"),
            Map.entry("dev.liveset.protocol", "core/protocol"),
            Map.entry("dev.liveset.codec", "core/codec"),
            Map.entry("dev.liveset.host", "core/host"),
            Map.entry("dev.liveset.member", "core/member"),
            Map.entry("dev.liveset.etcd", "core/etcd"),
            Map.entry("dev.liveset.micrometer", "core/micrometer"),
            Map.entry("dev.liveset.sim", "core/sim"),
            Map.entry("dev.liveset.core", "core"),
            Map.entry("dev.liveset.linux", "io-native/linux"),
            Map.entry("dev.liveset.io", "io-native"));

    /** The jars on the class path that the modules require. The rest of it belongs to the build tools. */
    private static final Pattern REQUIRED_JAR =
            Pattern.compile("(jspecify|slf4j-api|chronicle-bytes|chronicle-core|jna|jackson-core|micrometer-core)-\\d.*");

    private static final Pattern METHOD_LABEL = Pattern.compile("\\([^<>()]*\\)</code></a>");
    private static final String PACKAGE_PREFIX = "\\b(?:java|dev)\\.(?:[a-z]+\\.)+";

    private static final Path DOCS = Path.of("core/docs");
    private static final List<Extension> TABLES = List.of(TablesExtension.create());
    private static final String PAGE = """
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <title>%s (Liveset manual)</title>
            <style>
            body { font: 16px/1.5 sans-serif; max-width: 60em; margin: 1em auto; padding: 0 1em; }
            table { border-collapse: collapse; }
            th, td { border: 1px solid #ccc; padding: .3em .6em; text-align: left; vertical-align: top; }
            pre { background: #f5f5f5; padding: .6em; overflow: auto; }
            img { max-width: 100%%; }
            </style>
            </head>
            <body>
            <nav><a href="../index.html">Liveset API</a></nav>
            %s</body>
            </html>
            """;

    private BuildJavadoc() {}

    public static void main(String[] arguments) throws IOException {
        Path root = Path.of(arguments[0]);
        Path site = Path.of(arguments[1]);
        writeManual(root, Files.createDirectories(site.resolve("manual")));
        int status = runJavadoc(root, site);
        shortenLinks(site);
        System.exit(status);
    }

    /** Javadoc 17 labels a link to a method with the full names of its parameter types, which can fill two lines. */
    private static void shortenLinks(Path site) throws IOException {
        try (Stream<Path> files = Files.walk(site)) {
            for (Path page : files.filter(file -> file.toString().endsWith(".html")).toList()) {
                String html = METHOD_LABEL.matcher(Files.readString(page))
                        .replaceAll(label -> Matcher.quoteReplacement(label.group().replaceAll(PACKAGE_PREFIX, "")));
                Files.writeString(page, html);
            }
        }
    }

    private static int runJavadoc(Path root, Path site) {
        String modulePath = Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .filter(jar -> REQUIRED_JAR.matcher(new File(jar).getName()).matches())
                .collect(Collectors.joining(File.pathSeparator));
        List<String> options = new ArrayList<>(List.of(
                "-d", site.toString(),
                "-overview", root.resolve("core/src/javadoc/overview.html").toString(),
                "--module", String.join(",", MODULE_FOLDERS.keySet()),
                "--module-path", modulePath,
                "-doctitle", "Liveset",
                "-windowtitle", "Liveset",
                "-encoding", "UTF-8",
                "-Xdoclint:all,-missing",
                "-notimestamp",
                "-quiet"));
        MODULE_FOLDERS.forEach((module, folder) -> options.addAll(
                List.of("--module-source-path", module + "=" + root.resolve(folder + "/src/main/java"))));
        return ToolProvider.findFirst("javadoc")
                .orElseThrow()
                .run(System.out, System.err, options.toArray(String[]::new));
    }

    /** The site has no folders, so that a link to a page works in every release. */
    private static void writeManual(Path root, Path manual) throws IOException {
        Parser parser = Parser.builder().extensions(TABLES).build();
        try (Stream<Path> files = Files.walk(root.resolve(DOCS))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = file.getFileName().toString();
                if (name.endsWith(".md")) {
                    HtmlRenderer renderer = HtmlRenderer.builder()
                            .extensions(TABLES)
                            .attributeProviderFactory(context ->
                                    (node, tag, attributes) -> setAttributes(root.relativize(file), node, attributes))
                            .build();
                    String title = name.replace(".md", "");
                    String body = renderer.render(parser.parse(Files.readString(file)));
                    Files.writeString(manual.resolve(title + ".html"), PAGE.formatted(title, body));
                } else {
                    Files.copy(file, manual.resolve(name), StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }

    /** Gives headings the anchors that GitHub gives them, and points links at the HTML pages. */
    private static void setAttributes(Path page, Node node, Map<String, String> attributes) {
        if (node instanceof Heading) {
            String text = TextContentRenderer.builder().build().render(node).strip();
            attributes.put("id", text.toLowerCase(Locale.ROOT).replaceAll("[^\\w\\- ]", "").replace(' ', '-'));
        } else if (node instanceof Image image) {
            attributes.put("src", Path.of(image.getDestination()).getFileName().toString());
        } else if (node instanceof Link link && !link.getDestination().matches("#.*|https?:.*")) {
            Path target = page.resolveSibling(link.getDestination()).normalize();
            if (target.startsWith(DOCS)) {
                attributes.put("href", target.getFileName().toString().replace(".md", ".html"));
            } else {
                // The rest of the source tree is not in the site.
                attributes.remove("href");
                attributes.put("title", target + " in the source tree");
            }
        }
    }
}
