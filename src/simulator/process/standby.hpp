// A fork of this process that waits for at most one request. A process that has made a SimGrid engine cannot make
// another, and neither can its later children, so the fork must come first.
#pragma once

#include <functional>
#include <string>

#include "simulator/process/jobs.hpp"

namespace conclave {

class Standby {
 public:
  /// `answer` runs in the fork. Throws std::runtime_error when no process can be made.
  explicit Standby(const std::function<std::string(const std::string&)>& answer);
  /// Kills the fork.
  ~Standby();
  Standby(const Standby&) = delete;
  Standby& operator=(const Standby&) = delete;

  /// Waits for the answer. Its wall time counts from this call, and an interrupt is a crash. Call it at most once.
  JobResult ask(const std::string& request);

 private:
  Workers worker_{1, kNoTimeLimit};
  int socket_ = -1;
};

}  // namespace conclave
