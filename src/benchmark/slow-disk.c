/* Delays a read of one of RocksDB's tables by 8 ms unless the process has read those pages before, like a slow disk
 * behind an empty page cache. Concurrent reads do not slow each other, as on a network volume.
 * gcc -shared -fPIC -o slow.so slow-disk.c; LD_PRELOAD=./slow.so java ... */
#define _GNU_SOURCE
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { PAGE_BYTES = 4096, CACHE_BITS = 26, DELAY_MICROS = 8000 };

/* One flag for each hash of a file and a page. */
static unsigned char cached[1 << CACHE_BITS];

static int is_table(int fd) {
    char link[32], path[4096];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = readlink(link, path, sizeof path);
    return length > 4 && memcmp(path + length - 4, ".sst", 4) == 0;
}

ssize_t pread64(int fd, void *buffer, size_t count, off64_t offset) {
    struct stat file;
    if (count > 0 && is_table(fd) && fstat(fd, &file) == 0) {
        int misses = 0;
        for (uint64_t page = offset / PAGE_BYTES; page <= (offset + count - 1) / PAGE_BYTES; page++) {
            uint64_t hash = (((uint64_t) file.st_ino << 24) + page) * 0x9e3779b97f4a7c15u >> (64 - CACHE_BITS);
            misses += !__atomic_exchange_n(&cached[hash], 1, __ATOMIC_RELAXED);
        }
        if (misses > 0) usleep(DELAY_MICROS);
    }
    return syscall(SYS_pread64, fd, buffer, count, offset);
}

ssize_t pread(int fd, void *buffer, size_t count, off_t offset) {
    return pread64(fd, buffer, count, offset);
}
