// A thread that serves the process until that ends.
#pragma once

#include <csignal>
#include <thread>
#include <utility>

namespace conclave {

/// The thread inherits a mask that leaves all signals to the main thread.
template <class Work>
void start_background_thread(Work work) {
  sigset_t all{};
  sigset_t before{};
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_SETMASK, &all, &before);
  std::thread(std::move(work)).detach();
  ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

}  // namespace conclave
