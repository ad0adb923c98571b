import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Calls a method of a documented program for each line in the pipe /run/request, and answers in /run/answer. */
final class Requests {
    interface Method {
        void call(String argument) throws Exception;
    }

    static void serve(Method method) {
        new Thread(() -> {
                    try {
                        while (true) {
                            String argument = Files.readString(Path.of("/run/request")).strip();
                            Files.writeString(Path.of("/run/answer"), answer(method, argument));
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                })
                .start();
    }

    private static String answer(Method method, String argument) {
        try {
            method.call(argument);
            return "done";
        } catch (Exception e) {
            return e.toString();
        }
    }
}
