/*
 * The same work as SectionBenchmark in C: a host section with its trailer is written, or proven and read, alone and as
 * one of 64 in sections of 4096 bytes. The cycle is that of CycleBenchmark, with OpenSSL's HMAC if there is a key.
 * The ages stay where they lie. The layout is the one of HostSectionLayout.java and
 * TrailerLayout.java. Own code; build: gcc -O3 -march=native -lcrypto, on x86-64 with SSE 4.2.
 */
#define OPENSSL_API_COMPAT 0x10100000L /* HMAC_CTX, which keeps the hashed key between messages. */
#include <immintrin.h>
#include <openssl/crypto.h>
#include <openssl/hmac.h>
#include <pthread.h>
#include <semaphore.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { HOSTS = 64, SECTION = 4096, ROUNDS = 61, STREAM = 360 };

typedef struct __attribute__((packed)) {
    uint32_t signature, inverted, checksum, sequence, index;
    char id[32];
    uint32_t excluded, starting;
    int32_t since_heartbeat[HOSTS], since_statefile[HOSTS], since_restart;
    uint64_t current, proposed, hbdomain, sfdomain;
    uint32_t lock_request;
    uint64_t lock_grant;
    uint32_t phase, weight, end_marker;
    char unused[364];
    uint32_t network_signs, machine, hosts_digest, timings_digest;
    int32_t lives_at_most;
    uint64_t excluded_hosts;
    uint32_t magic, version;
    int64_t incarnation, long_sequence, region_sequence;
    uint32_t policy;
    int32_t watchdog_timeout;
    char generation[16];
    uint32_t zero, crc;
    char hmac[32];
} disk_section;

typedef struct {
    uint32_t sequence;
    uint8_t excluded, starting, lock_request;
    const int32_t *ages;
    int32_t since_restart;
    uint64_t current, proposed, hbdomain, sfdomain, lock_grant;
    uint32_t phase, weight;
    uint32_t network_signs, machine, hosts_digest, timings_digest;
    int32_t lives_at_most;
    uint64_t excluded_hosts;
    int64_t incarnation, long_sequence, region_sequence;
    uint32_t policy;
    int32_t watchdog_timeout;
} section;

_Static_assert(offsetof(disk_section, network_signs) == 996 && offsetof(disk_section, crc) == 1084, "layout");
_Static_assert(sizeof(disk_section) == 1120, "layout");

static const uint32_t SIGNATURE = 0x74736f68, END_MARKER = 0x68646e65, MAGIC = 0x6873766c;
static char ids[HOSTS][33];
static char generation[16] = "generation-bytes";
uint64_t configured = ~0ull;

/* What one and two streams of zeros make of a CRC, by each of its bytes. */
static uint32_t behind_one[4][256], behind_two[4][256];

static uint32_t shifted(uint32_t crc, uint32_t table[4][256]) {
    return table[0][crc & 255] ^ table[1][crc >> 8 & 255] ^ table[2][crc >> 16 & 255] ^ table[3][crc >> 24];
}

static void prepare_shifts(void) {
    for (int byte = 0; byte < 4; byte++) {
        for (uint32_t value = 0; value < 256; value++) {
            uint64_t crc = value << 8 * byte;
            for (int i = 0; i < 2 * STREAM / 8; i++) {
                if (i == STREAM / 8) {
                    behind_one[byte][value] = (uint32_t) crc;
                }
                crc = _mm_crc32_u64(crc, 0);
            }
            behind_two[byte][value] = (uint32_t) crc;
        }
    }
}

/* CRC32C of the 1084 bytes before the CRC, in three streams: the processor needs not wait for each step of one. */
static uint32_t crc32c(const disk_section *disk) {
    const char *at = (const char *) disk;
    uint64_t first = ~0u, second = 0, third = 0;
    for (int i = 0; i < STREAM; i += 8) {
        uint64_t a, b, c;
        memcpy(&a, at + i, 8);
        memcpy(&b, at + STREAM + i, 8);
        memcpy(&c, at + 2 * STREAM + i, 8);
        first = _mm_crc32_u64(first, a);
        second = _mm_crc32_u64(second, b);
        third = _mm_crc32_u64(third, c);
    }
    uint32_t crc = shifted((uint32_t) first, behind_two) ^ shifted((uint32_t) second, behind_one) ^ (uint32_t) third;
    return ~_mm_crc32_u32(crc, disk->zero);
}

static uint32_t sum(const disk_section *disk) {
    const uint32_t *word = (const uint32_t *) disk + 3;
    uint32_t total = 0;
    for (int i = 0; i < 154; i++) {
        total += word[i];
    }
    return total;
}

__attribute__((noinline)) static void encode(int host, const section *from, disk_section *to) {
    to->signature = SIGNATURE;
    to->inverted = (uint32_t) ((int32_t) ~SIGNATURE >> 3);
    to->sequence = from->sequence;
    to->index = (uint32_t) host;
    memcpy(to->id, ids[host], 32);
    to->excluded = from->excluded;
    to->starting = from->starting;
    memcpy(to->since_heartbeat, from->ages, sizeof to->since_heartbeat + sizeof to->since_statefile);
    to->since_restart = from->since_restart;
    to->current = from->current;
    to->proposed = from->proposed;
    to->hbdomain = from->hbdomain;
    to->sfdomain = from->sfdomain;
    to->lock_request = from->lock_request;
    to->lock_grant = from->lock_grant;
    to->phase = from->phase;
    to->weight = from->weight;
    to->end_marker = END_MARKER;
    to->checksum = sum(to);
    to->network_signs = from->network_signs;
    to->machine = from->machine;
    to->hosts_digest = from->hosts_digest;
    to->timings_digest = from->timings_digest;
    to->lives_at_most = from->lives_at_most;
    to->excluded_hosts = from->excluded_hosts;
    to->magic = MAGIC;
    to->version = 1;
    to->incarnation = from->incarnation;
    to->long_sequence = from->long_sequence;
    to->region_sequence = from->region_sequence;
    to->policy = from->policy;
    to->watchdog_timeout = from->watchdog_timeout;
    memcpy(to->generation, generation, sizeof generation);
    to->zero = 0;
    memset(to->hmac, 0, sizeof to->hmac);
    to->crc = crc32c(to);
}

static HMAC_CTX *key;

static void authenticate(const disk_section *disk, unsigned char *code) {
    if (!HMAC_Init_ex(key, NULL, 0, NULL, NULL) || !HMAC_Update(key, (const unsigned char *) disk, offsetof(disk_section, hmac))
            || !HMAC_Final(key, code, NULL)) {
        abort();
    }
}

static int is_authentic(const disk_section *disk) {
    unsigned char code[sizeof disk->hmac];
    authenticate(disk, code);
    return CRYPTO_memcmp(code, disk->hmac, sizeof code) == 0;
}

static inline int is_valid(int host, const disk_section *from, int keyed) {
    return !(from->magic != MAGIC || (keyed ? !is_authentic(from) : from->crc != crc32c(from)) || from->version != 1
            || memcmp(from->generation, generation, sizeof generation) != 0
            || (from->incarnation | from->long_sequence | from->region_sequence) < 0 || from->watchdog_timeout < 0
            || from->zero != 0 || from->signature != SIGNATURE
            || from->inverted != (uint32_t) ((int32_t) ~SIGNATURE >> 3) || from->end_marker != END_MARKER
            || from->index != (uint32_t) host || memcmp(from->id, ids[host], 32) != 0 || from->excluded > 1
            || from->starting > 1 || from->lock_request > 1 || from->phase > 11 || from->weight > 8000000);
}

__attribute__((noinline)) static int decode(int host, const disk_section *from, section *to, int keyed) {
    if (!is_valid(host, from, keyed)) {
        return 0;
    }
    to->sequence = from->sequence;
    to->excluded = (uint8_t) from->excluded;
    to->starting = (uint8_t) from->starting;
    to->ages = (const int32_t *) ((const char *) from + offsetof(disk_section, since_heartbeat));
    to->since_restart = from->since_restart;
    to->current = from->current & configured;
    to->proposed = from->proposed & configured;
    to->hbdomain = from->hbdomain & configured;
    to->sfdomain = from->sfdomain & configured;
    to->lock_request = (uint8_t) from->lock_request;
    to->lock_grant = from->lock_grant;
    to->phase = from->phase;
    to->weight = from->weight;
    to->network_signs = from->network_signs;
    to->machine = from->machine;
    to->hosts_digest = from->hosts_digest;
    to->timings_digest = from->timings_digest;
    to->lives_at_most = from->lives_at_most < 0 ? 0 : from->lives_at_most;
    to->excluded_hosts = from->excluded_hosts & configured;
    to->incarnation = from->incarnation;
    to->long_sequence = from->long_sequence;
    to->region_sequence = from->region_sequence;
    to->policy = from->policy;
    to->watchdog_timeout = from->watchdog_timeout;
    return 1;
}

static double now(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (double) t.tv_sec * 1e9 + (double) t.tv_nsec;
}

static int ascending(const void *left, const void *right) {
    double difference = *(const double *) left - *(const double *) right;
    return difference < 0 ? -1 : difference > 0;
}

static char *disk;
static int32_t ages[HOSTS][2 * HOSTS];
static section contents[HOSTS], decoded[HOSTS];

static disk_section *at(int host) {
    return (disk_section *) (disk + (host + 1) * SECTION);
}

static void encode_one(void) {
    encode(1, &contents[1], at(1));
}

static void decode_one(void) {
    if (!decode(1, at(1), &decoded[1], 0)) {
        abort();
    }
}

static void decode_pool(void) {
    for (int host = 0; host < HOSTS; host++) {
        if (!decode(host, at(host), &decoded[host], 0)) {
            abort();
        }
    }
}

/* Two statefiles in memory, used in turn, and two buffers to read them into. */
static int files[2], turn;
static char *buffers[2];

static void prepare_files(void) {
    key = HMAC_CTX_new();
    HMAC_Init_ex(key, "a key of the benchmark, 32 bytes", 32, EVP_sha256(), NULL);
    for (int host = 0; host < HOSTS; host++) {
        authenticate(at(host), (unsigned char *) at(host)->hmac);
    }
    for (int i = 0; i < 2; i++) {
        char name[] = "/dev/shm/liveset-XXXXXX";
        files[i] = mkstemp(name);
        buffers[i] = aligned_alloc(SECTION, (HOSTS + 1) * SECTION);
        if (files[i] < 0 || unlink(name) != 0 || write(files[i], disk, (HOSTS + 1) * SECTION) < 0) {
            abort();
        }
    }
}

static void write_section(void) {
    if (pwrite(files[turn], at(1), SECTION, 2 * SECTION) != SECTION) {
        abort();
    }
}

static void read_sections(void) {
    if (pread(files[turn], buffers[turn], (HOSTS + 1) * SECTION, 0) != (HOSTS + 1) * SECTION) {
        abort();
    }
}

/* The parameters of CycleBenchmark. With a deadline, a second thread does the I/O, as in DeadlineVdi. */
static int keyed, deadline;
static sem_t asked, answered;
static void (*call)(void);

static void *serve(void *unused) {
    while (sem_wait(&asked) == 0) {
        call();
        sem_post(&answered);
    }
    return unused;
}

static void perform(void (*io)(void)) {
    if (!deadline) {
        io();
        return;
    }
    struct timespec limit = {.tv_sec = time(NULL) + 60};
    call = io;
    if (sem_post(&asked) != 0 || sem_timedwait(&answered, &limit) != 0) {
        abort();
    }
}

static void cycle(void) {
    turn ^= 1;
    contents[1].sequence++;
    encode(1, &contents[1], at(1));
    if (keyed) {
        authenticate(at(1), (unsigned char *) at(1)->hmac);
    }
    perform(write_section);
    perform(read_sections);
    for (int host = 0; host < HOSTS; host++) {
        if (!decode(host, (disk_section *) (buffers[turn] + (host + 1) * SECTION), &decoded[host], keyed)) {
            abort();
        }
    }
}

/* The least and the median of 61 short rounds. */
static void measure(const char *name, void (*work)(void), long count) {
    double times[ROUNDS];
    for (int round = 0; round < ROUNDS; round++) {
        double begin = now();
        for (long i = 0; i < count; i++) {
            work();
            __asm__ volatile("" ::: "memory");
        }
        times[round] = (now() - begin) / (double) count;
    }
    qsort(times, ROUNDS, sizeof times[0], ascending);
    printf("%-12s %10.2f ns/op, median %10.2f\n", name, times[0], times[ROUNDS / 2]);
}

static double micros_per_cycle(double nanos) {
    double begin = now();
    long count = 0;
    do {
        cycle();
        count++;
    } while (now() - begin < nanos);
    return (now() - begin) / 1e3 / (double) count;
}

static void measure_cycle(void) {
    pthread_t thread;
    if (sem_init(&asked, 0, 0) != 0 || sem_init(&answered, 0, 0) != 0 || pthread_create(&thread, NULL, serve, NULL) != 0) {
        abort();
    }
    prepare_files();
    micros_per_cycle(1e7); /* Maps the buffers and fills the caches. */
    printf("%.2f\n", micros_per_cycle(5e7));
}

/* Without arguments, measures sections. With KEYED and DEADLINE, each true or false, measures that cycle. */
int main(int count, char **arguments) {
    prepare_shifts();
    disk = aligned_alloc(SECTION, (HOSTS + 1) * SECTION);
    memset(disk, 0, (HOSTS + 1) * SECTION);
    for (int host = 0; host < HOSTS; host++) {
        snprintf(ids[host], sizeof ids[host], "%08d111142228333444444444444", host);
        contents[host] = (section) {.sequence = 1000u + (uint32_t) host, .current = ~0ull, .proposed = ~0ull,
            .hbdomain = ~0ull, .sfdomain = ~0ull, .lock_grant = 1, .phase = 1, .weight = 1, .since_restart = -1,
            .incarnation = 5, .long_sequence = 1000 + host, .watchdog_timeout = 20000, .ages = ages[host]};
        for (int i = 0; i < HOSTS; i++) {
            ages[host][i] = 250 + i * host;
            ages[host][HOSTS + i] = 500 + i;
        }
        encode(host, &contents[host], at(host));
    }
    uint32_t plain = ~0u; /* One stream, byte by byte, must find the same. */
    for (size_t i = 0; i < offsetof(disk_section, crc); i++) {
        plain = _mm_crc32_u8(plain, ((const uint8_t *) at(1))[i]);
    }
    if (~plain != at(1)->crc) {
        fprintf(stderr, "the CRC is wrong\n");
        return 1;
    }
    if (count == 3) {
        keyed = strcmp(arguments[1], "true") == 0;
        deadline = strcmp(arguments[2], "true") == 0;
        measure_cycle();
        return 0;
    }
    measure("encodeOne", encode_one, 30000);
    measure("decodeOne", decode_one, 30000);
    measure("decodePool", decode_pool, 500);
    return 0;
}
