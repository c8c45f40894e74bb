// Preloaded by measure.py. It keeps the peak of the allocated bytes in the file that HEAP_PEAK_FILE names. Unlike resident
// memory, that number depends on neither pages nor fragmentation. Among forked processes, the largest counts.
#include <errno.h>
#include <fcntl.h>
#include <malloc.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <unistd.h>

void* __libc_malloc(size_t size);
void* __libc_calloc(size_t count, size_t size);
void* __libc_realloc(void* block, size_t size);
void* __libc_memalign(size_t alignment, size_t size);
void __libc_free(void* block);

static _Atomic int64_t allocated;
static void* _Atomic newest;
static int64_t* peak;

__attribute__((constructor)) static void start_recording(void) {
  const int file = open(getenv("HEAP_PEAK_FILE"), O_RDWR);
  void* const shared = mmap(NULL, sizeof *peak, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (shared == MAP_FAILED) abort();
  close(file);
  peak = shared;
  unsetenv("LD_PRELOAD");
}

static void* counted(void* block) {
  allocated += (int64_t)malloc_usable_size(block);
  return newest = block;
}

// A block that is freed at once does not count. The engine grows its heap with one, which would hide any smaller peak.
static void release(void* block) {
  if (peak && block != newest && allocated > *peak) *peak = allocated;
  allocated -= (int64_t)malloc_usable_size(block);
}

void* malloc(size_t size) {
  return counted(__libc_malloc(size));
}

void* calloc(size_t count, size_t size) {
  return counted(__libc_calloc(count, size));
}

void* realloc(void* block, size_t size) {
  release(block);
  return counted(__libc_realloc(block, size));
}

void* aligned_alloc(size_t alignment, size_t size) {
  return counted(__libc_memalign(alignment, size));
}

int posix_memalign(void** block, size_t alignment, size_t size) {
  *block = aligned_alloc(alignment, size);
  return *block ? 0 : ENOMEM;
}

void free(void* block) {
  release(block);
  __libc_free(block);
}
