/* Delays each read of one of RocksDB's tables by SLOW_READ_MILLIS, like a slow disk whose data is not in the page
 * cache, and each fdatasync by SLOW_SYNC_MILLIS. Concurrent calls do not slow each other, as on a network volume.
 * gcc -shared -fPIC -o slow.so slow-disk.c; LD_PRELOAD=./slow.so SLOW_READ_MILLIS=8 java ... */
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static void delay(const char *variable) {
    const char *text = getenv(variable);
    int millis = text == NULL ? 0 : atoi(text);
    if (millis > 0) usleep(millis * 1000);
}

static int is_table(int fd) {
    char link[32], path[4096];
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    ssize_t length = readlink(link, path, sizeof path);
    return length > 4 && memcmp(path + length - 4, ".sst", 4) == 0;
}

ssize_t pread64(int fd, void *buffer, size_t count, off64_t offset) {
    if (is_table(fd)) delay("SLOW_READ_MILLIS");
    return syscall(SYS_pread64, fd, buffer, count, offset);
}

ssize_t pread(int fd, void *buffer, size_t count, off_t offset) {
    return pread64(fd, buffer, count, offset);
}

int fdatasync(int fd) {
    delay("SLOW_SYNC_MILLIS");
    return syscall(SYS_fdatasync, fd);
}
