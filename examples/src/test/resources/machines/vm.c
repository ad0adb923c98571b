/*
 * A "virtual machine" that leaves a trace: a process that writes a numbered record to its own place on a shared disk, ten
 * times a second, until it is killed or its machine is reset.
 *
 *   vm start VM-ID NAME HOST     NAME ends with the VM's number and HOST with the host's, both from 1
 *
 * The disk is /dev/vms, in blocks of 4096 bytes: LIVES blocks for each VM and host, one for each start there. A record is
 * one line of text:
 *
 *   counter boot saw HOST.LIFE:COUNTER ...
 *
 * "saw" is what the VM's other blocks held right after this life had written its first record. When one of their counters
 * is higher than that in the end, both lives ran at once: the disk itself proves it.
 *
 * Writes go past the guest's page cache (O_DIRECT) and are durable when they return (O_DSYNC).
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { BLOCK = 4096, HOSTS = 3, LIVES = 64, PERIOD_NANOS = 100000000 };

static int number_at_end_of(const char *name) {
    const char *digits = name + strlen(name);
    while (digits > name && digits[-1] >= '0' && digits[-1] <= '9') {
        digits--;
    }
    return atoi(digits);
}

/* The file appears whole, and only when the VM runs. */
static int write_pid(const char *file) {
    char draft[4096];
    snprintf(draft, sizeof draft, "%s.new", file);
    FILE *pid = fopen(draft, "w");
    return pid && fprintf(pid, "%d\n", getpid()) > 0 && !fclose(pid) && !rename(draft, file);
}

/* In one write, so that no other line of the console gets between. */
static void tell_console(const char *format, ...) {
    char line[256];
    va_list values;
    va_start(values, format);
    int console = open("/dev/console", O_WRONLY | O_NOCTTY);
    int length = vsnprintf(line, sizeof line, format, values);
    va_end(values);
    if (console >= 0 && write(console, line, length) == length) {
        close(console);
    }
}

int main(int count, char **arguments) {
    const char *pid_file = getenv("LIVESET_PIDFILE");
    if (count != 5 || strcmp(arguments[1], "start") || !pid_file) {
        fprintf(stderr, "usage: LIVESET_PIDFILE=FILE vm start VM-ID NAME HOST\n");
        return 2;
    }
    tell_console("Starting VM %s.\n", arguments[3]);
    int vm = number_at_end_of(arguments[3]), host = number_at_end_of(arguments[4]);
    char boot[64] = "";
    FILE *id = fopen("/proc/sys/kernel/random/boot_id", "r");
    char *blocks, *record;
    int disk = open("/dev/vms", O_RDWR | O_DIRECT | O_DSYNC);
    size_t size = (size_t)HOSTS * LIVES * BLOCK;
    off_t start = (off_t)(vm - 1) * size;
    if (vm < 1 || host < 1 || host > HOSTS || !id || fscanf(id, "%63s", boot) != 1 || disk < 0
        || posix_memalign((void **)&blocks, BLOCK, size) || posix_memalign((void **)&record, BLOCK, BLOCK)
        || pread(disk, blocks, size, start) != (ssize_t)size) {
        perror("vm");
        return 1; /* A VM without its disk does not start. */
    }
    int life = 0;
    while (life < LIVES && blocks[((host - 1) * LIVES + life) * BLOCK]) {
        life++;
    }
    if (life == LIVES) {
        fprintf(stderr, "vm: its disk has no room for another life here\n");
        return 1;
    }

    off_t at = start + (off_t)((host - 1) * LIVES + life) * BLOCK;
    memset(record, 0, BLOCK);
    snprintf(record, BLOCK, "%010d %s saw\n", 1, boot);
    if (pwrite(disk, record, BLOCK, at) != BLOCK || pread(disk, blocks, size, start) != (ssize_t)size) {
        perror("vm");
        return 1;
    }
    size_t used = strlen(record) - 1;
    for (int other = 0; other < HOSTS * LIVES; other++) {
        const char *seen = blocks + (size_t)other * BLOCK;
        if (*seen && other != (host - 1) * LIVES + life && used < BLOCK - 32) {
            used += snprintf(record + used, BLOCK - used, " %d.%d:%d", other / LIVES + 1, other % LIVES, atoi(seen));
        }
    }
    record[used] = '\n';
    if (!write_pid(pid_file)) {
        perror("vm");
        return 1;
    }
    tell_console("VM %s runs on %s, life %d\n", arguments[3], arguments[4], life);

    for (int counter = 2;;) {
        struct timespec pause = {0, PERIOD_NANOS};
        nanosleep(&pause, NULL);
        char digits[16];
        snprintf(digits, sizeof digits, "%010d", counter);
        memcpy(record, digits, 10);
        if (pwrite(disk, record, BLOCK, at) == BLOCK) {
            counter++; /* Otherwise it goes on trying, like a guest whose disk is away. */
        }
    }
}
