#include "core/assert.hpp"

#include <fmt/format.h>

#include <stdexcept>
#include <utility>

namespace conclave {

namespace {

std::string reproducing_command;

}  // namespace

void fail_assertion(const char* condition, const char* file, int line) {
  throw std::logic_error(
      fmt::format("the assertion `{}` failed at {}:{}. This is a bug in Conclave; please report it{}{}", condition,
                  file, line, reproducing_command.empty() ? "" : ". To reproduce it: ", reproducing_command));
}

void set_reproducing_command(std::string command) {
  reproducing_command = std::move(command);
}

}  // namespace conclave
