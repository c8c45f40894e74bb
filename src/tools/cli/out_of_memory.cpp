#include "tools/cli/out_of_memory.hpp"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <exception>

#include "tools/cli/commands.hpp"

namespace conclave {

void print_out_of_memory() {
  std::fputs("conclave: error: out of memory\n      = use fewer agents or requests, or raise the memory limit\n",
             stderr);
}

void report_out_of_memory_on_terminate() {
  static std::terminate_handler previous = nullptr;
  previous = std::set_terminate([] {
    // The exception is not always available here, but the failed allocation has set errno.
    if (errno != ENOMEM) return previous();
    print_out_of_memory();
    static_cast<void>(std::fflush(stderr));
    std::_Exit(kExitInternal);
  });
}

}  // namespace conclave
