#include "core/assert.hpp"

#include <fmt/core.h>

#include <stdexcept>
#include <string_view>
#include <utility>

namespace conclave {

namespace {

std::string reproducing_command;

}  // namespace

void fail_assertion(const char* condition, const char* file, int line) {
  const std::string_view path = file;
  throw std::logic_error(
      fmt::format("the assertion `{}` failed at {}:{}. This is a bug in Conclave; please report it{}{}", condition,
                  path.substr(path.rfind('/') + 1), line,
                  reproducing_command.empty() ? "" : ". To reproduce it: ", reproducing_command));
}

void set_reproducing_command(std::string command) {
  reproducing_command = std::move(command);
}

}  // namespace conclave
