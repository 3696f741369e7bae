/*
 * Makes each flush of a process 2 ms slower, and counts the flushes in the file that SLOW_FLUSHES names. It is preloaded.
 * Java calls the C library directly, and .NET looks its functions up with dlsym, so both ways are covered.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

#define DELAY_MICROSECONDS 2000

static long long *count;

__attribute__((constructor)) static void map_count(void)
{
    int file = open(getenv("SLOW_FLUSHES"), O_RDWR);
    count = mmap(NULL, sizeof *count, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (count == MAP_FAILED) abort();
    close(file);
}

static int flush_slowly(long call, int file)
{
    __atomic_add_fetch(count, 1, __ATOMIC_RELAXED);
    usleep(DELAY_MICROSECONDS);
    return syscall(call, file);
}

int fsync(int file) { return flush_slowly(SYS_fsync, file); }

int fdatasync(int file) { return flush_slowly(SYS_fdatasync, file); }

int syncfs(int file) { return flush_slowly(SYS_syncfs, file); }

/* The last call must be compiled as a jump (-O2), because the real dlsym looks at who has called it. */
void *dlsym(void *handle, const char *wanted)
{
    static void *(*real)(void *, const char *);
    if (strcmp(wanted, "fsync") == 0) return fsync;
    if (strcmp(wanted, "fdatasync") == 0) return fdatasync;
    if (strcmp(wanted, "syncfs") == 0) return syncfs;
    if (!real) real = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.2.5");
    if (!real) real = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.17");
    return real(handle, wanted);
}
