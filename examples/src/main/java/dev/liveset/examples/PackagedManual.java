package dev.liveset.examples;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Copies the manual for a package. All pages go into one directory, because messages name a page without its folder. */
final class PackagedManual {
    /** The text, file and anchor of a relative link. */
    private static final Pattern LINK = Pattern.compile("\\[([^\\[\\]]*)]\\(([^):#\\s]+)(#[^)\\s]*)?\\)");

    private PackagedManual() {}

    /** @param arguments the root of the source tree, and the directory for the pages */
    public static void main(String[] arguments) throws IOException {
        copy(Path.of(arguments[0]), Path.of(arguments[1]));
    }

    static void copy(Path sourceTree, Path directory) throws IOException {
        Path root = sourceTree.toRealPath();
        Files.createDirectories(directory);
        try (Stream<Path> files = Files.walk(root.resolve("core/docs"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = directory.resolve(file.getFileName());
                if (file.toString().endsWith(".md")) {
                    Files.writeString(copy, text(root, root.relativize(file)));
                } else {
                    Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
    }

    /** Returns a page of the source tree, with links that work in the package. */
    static String text(Path sourceTree, Path page) throws IOException {
        Matcher links = LINK.matcher(Files.readString(sourceTree.resolve(page)));
        return links.replaceAll(link -> Matcher.quoteReplacement(relink(page, link)));
    }

    private static String relink(Path page, MatchResult link) {
        Path target = page.resolveSibling(link.group(2)).normalize();
        if (!target.startsWith("core/docs")) {
            return link.group(1) + " (`" + target + "` in the source tree)";
        }
        String anchor = link.group(3) == null ? "" : link.group(3);
        return "[" + link.group(1) + "](" + target.getFileName() + anchor + ")";
    }
}
