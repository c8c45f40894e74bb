// Gives compiled code the environment of the running application, instead of that of the user's shell.

#include <unistd.h>

#include <cstddef>
#include <deque>
#include <string>
#include <utility>
#include <vector>

#include "python/cpython/native.hpp"

namespace conclave::python {

namespace {

/// It is never destroyed, because libraries keep the results of getenv().
class CompiledEnvironments {
 public:
  /// Takes entries of the form NAME=value. Returns the argument of enter().
  std::size_t add(std::vector<Bytes> entries) {
    std::vector<char*>& block = blocks_.emplace_back();
    for (Bytes& entry : entries) block.push_back(entries_.emplace_back(std::move(entry.content)).data());
    block.push_back(nullptr);
    return blocks_.size() - 1;
  }

  void enter(std::size_t number) {
    // A setenv() of the application would free the array that the C library has made.
    if (!is_entered_ && environ != outer_.data()) {
      outer_.clear();
      for (char** entry = environ; entry && *entry; entry++) outer_.push_back(*entry);
      outer_.push_back(nullptr);
    }

    is_entered_ = true;
    environ = blocks_.at(number).data();
  }

  void leave() {
    if (std::exchange(is_entered_, false)) environ = outer_.data();
  }

 private:
  std::deque<std::string> entries_;
  std::deque<std::vector<char*>> blocks_;
  std::vector<char*> outer_;
  bool is_entered_ = false;
};

CompiledEnvironments& compiled_environments() {
  static auto* const only = new CompiledEnvironments();
  return *only;
}

const bool registered =
    add_native<1>("add_environment",
                  [](Arguments given) { return compiled_environments().add(as<std::vector<Bytes>>(given[0])); }) &&
    add_native<1>("enter_environment",
                  [](Arguments given) { compiled_environments().enter(as<std::size_t>(given[0])); }) &&
    add_native<0>("leave_environment", [](Arguments) { compiled_environments().leave(); });

}  // namespace

}  // namespace conclave::python
