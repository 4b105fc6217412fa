/* A library for LD_PRELOAD that adds FSYNC_MS, a whole number given to the compiler, to each fsync, as a network volume does. */
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static int after_delay(long call, int file) {
  struct timespec left = {FSYNC_MS / 1000, FSYNC_MS % 1000 * 1000000L};
  while (nanosleep(&left, &left) != 0) {}
  return (int) syscall(call, file);
}

int fsync(int file) { return after_delay(SYS_fsync, file); }

int fdatasync(int file) { return after_delay(SYS_fdatasync, file); }
