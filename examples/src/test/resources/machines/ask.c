/*
 * ask SOCKET WORD...
 * Sends a command to a daemon's control socket, and prints each line of the reply after "answer WORD...: ". The first
 * line is "done" or "refused". On an emulated CPU, the JVM of the command line would starve the daemon.
 */
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

static void answer(char **words, const char *line) {
    printf("answer");
    while (*words) {
        printf(" %s", *words++);
    }
    printf(": %s", line);
    fflush(stdout);
}

int main(int count, char **arguments) {
    if (count < 3) {
        return 2;
    }
    char **words = arguments + 2;
    struct sockaddr_un address = {.sun_family = AF_UNIX};
    snprintf(address.sun_path, sizeof address.sun_path, "%s", arguments[1]);
    int host = socket(AF_UNIX, SOCK_STREAM, 0);
    if (connect(host, (struct sockaddr *) &address, sizeof address) != 0) {
        answer(words, "refused, because the daemon does not listen\n");
        return 1;
    }
    for (char **word = words; *word; word++) {
        dprintf(host, "%s%c", *word, word[1] ? '\t' : '\n');
    }

    FILE *reply = fdopen(host, "r");
    char *line = NULL;
    size_t size = 0;
    int done = getline(&line, &size, reply) > 0 && strcmp(line, "0\n") == 0;
    answer(words, done ? "done\n" : "refused\n");
    while (getline(&line, &size, reply) > 0) {
        if (strcmp(line, "\n") != 0) {
            answer(words, line);
        }
    }
    return !done;
}
