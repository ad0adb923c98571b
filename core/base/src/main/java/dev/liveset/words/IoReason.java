package dev.liveset.words;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/**
 * Explains to an operator why a file could not be used. An exception's own message is often just a class name or a
 * path.
 */
public final class IoReason {
    private IoReason() {}

    /**
     * Returns the reason as a phrase that fits in parentheses or after a colon. It is never empty and never a class
     * name.
     */
    public static String of(IOException trouble) {
        if (trouble instanceof NoSuchFileException) {
            return "there is no such file or directory";
        } else if (trouble instanceof AccessDeniedException) {
            return "permission denied";
        } else if (trouble instanceof NotDirectoryException) {
            return "it is no directory";
        } else if (trouble instanceof FileAlreadyExistsException) {
            return "something else has that name";
        } else if (trouble instanceof CharacterCodingException) {
            return "it is not UTF-8 text";
        }
        String words = trouble instanceof FileSystemException file ? file.getReason() : trouble.getMessage();
        return words == null || words.isBlank() ? "the system gives no reason" : words;
    }
}
