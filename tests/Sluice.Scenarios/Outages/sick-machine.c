/*
 * Gives a process a disk that hangs or is slow, and a wrong clock. It is preloaded, and steered by the file that SICK_MACHINE names.
 * Java calls the C library directly, and .NET looks its functions up with dlsym, so both ways are covered. Reads are left alone, as when
 * they come from the page cache.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

enum disk { HEALTHY, HUNG, FLUSHES_HUNG, SLOW };
enum call { WRITE, FLUSH };

/* The layout of the file. SickMachine.cs writes it. */
struct steering {
    volatile int disk;
    volatile int delay_ms;
    volatile int clock_ahead_seconds;
    char folder[1012];
};

static struct steering unsteered;
static struct steering *steering = &unsteered;

__attribute__((constructor)) static void map_steering(void)
{
    const char *path = getenv("SICK_MACHINE");
    int file = path ? open(path, O_RDONLY) : -1;
    if (file < 0) return;
    void *mapped = mmap(NULL, sizeof *steering, PROT_READ, MAP_SHARED, file, 0);
    if (mapped != MAP_FAILED) steering = mapped;
    close(file);
}

typedef void *lookup_function(void *, const char *);

static lookup_function *real_dlsym(void)
{
    static lookup_function *real;
    if (!real) real = (lookup_function *)dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.2.5");
    if (!real) real = (lookup_function *)dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.17");
    return real;
}

static void wait_at_path(const char *path, enum call call)
{
    if (steering->disk == HEALTHY || strncmp(path, steering->folder, strlen(steering->folder)) != 0) return;
    if (steering->disk == SLOW) usleep(steering->delay_ms * 1000);
    while (steering->disk == HUNG || (steering->disk == FLUSHES_HUNG && call == FLUSH)) usleep(20000);
}

static void wait_at_file(int file, enum call call)
{
    char link[64], path[4096];
    if (steering->disk == HEALTHY) return;
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, sizeof path - 1);
    if (length < 0) return;
    path[length] = 0;
    wait_at_path(path, call);
}

#define DISK_CALLS(X) \
    X(ssize_t, write, (int file, const void *bytes, size_t size), (file, bytes, size), wait_at_file(file, WRITE)) \
    X(ssize_t, writev, (int file, const struct iovec *parts, int count), (file, parts, count), wait_at_file(file, WRITE)) \
    X(ssize_t, pwrite, (int file, const void *bytes, size_t size, off_t at), (file, bytes, size, at), wait_at_file(file, WRITE)) \
    X(ssize_t, pwrite64, (int file, const void *bytes, size_t size, off64_t at), (file, bytes, size, at), wait_at_file(file, WRITE)) \
    X(ssize_t, pwritev, (int file, const struct iovec *parts, int count, off_t at), (file, parts, count, at), wait_at_file(file, WRITE)) \
    X(int, ftruncate, (int file, off_t size), (file, size), wait_at_file(file, WRITE)) \
    X(int, ftruncate64, (int file, off64_t size), (file, size), wait_at_file(file, WRITE)) \
    X(int, fallocate, (int file, int mode, off_t at, off_t size), (file, mode, at, size), wait_at_file(file, WRITE)) \
    X(int, rename, (const char *from, const char *to), (from, to), wait_at_path(to, WRITE)) \
    X(int, unlink, (const char *path), (path), wait_at_path(path, WRITE)) \
    X(int, mkdir, (const char *path, mode_t mode), (path, mode), wait_at_path(path, WRITE)) \
    X(int, rmdir, (const char *path), (path), wait_at_path(path, WRITE)) \
    X(int, fsync, (int file), (file), wait_at_file(file, FLUSH)) \
    X(int, fdatasync, (int file), (file), wait_at_file(file, FLUSH)) \
    X(int, syncfs, (int file), (file), wait_at_file(file, FLUSH))

#define WRAP(type, name, parameters, arguments, wait) \
    type name parameters \
    { \
        static type (*real) parameters; \
        if (!real) real = (type (*) parameters)real_dlsym()(RTLD_NEXT, #name); \
        int earlier_error = errno; \
        wait; \
        errno = earlier_error; \
        return real arguments; \
    }
DISK_CALLS(WRAP)

int clock_gettime(clockid_t clock, struct timespec *now)
{
    static int (*real)(clockid_t, struct timespec *);
    if (!real) real = (int (*)(clockid_t, struct timespec *))real_dlsym()(RTLD_NEXT, "clock_gettime");
    int result = real(clock, now);
    if (result == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) now->tv_sec += steering->clock_ahead_seconds;
    return result;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone)
{
    struct timespec exact;
    (void)zone;
    clock_gettime(CLOCK_REALTIME, &exact);
    *now = (struct timeval){ exact.tv_sec, exact.tv_nsec / 1000 };
    return 0;
}

/* The last call must be compiled as a jump (-O2), because the real dlsym looks at who has called it. */
void *dlsym(void *handle, const char *wanted)
{
#define OFFER(type, name, parameters, arguments, wait) if (strcmp(wanted, #name) == 0) return (void *)name;
    DISK_CALLS(OFFER)
    return real_dlsym()(handle, wanted);
}
