#include "core/assert.hpp"

#include <fmt/format.h>

#include <stdexcept>
#include <utility>

namespace conclave {

namespace {

std::string reproducing_command;

[[noreturn]] void report_assertion(const char* condition, const char* file, int line, const char* origin) {
  throw std::logic_error(fmt::format("the assertion `{}` failed at {}:{}. {}{}{}", condition, file, line, origin,
                                     reproducing_command.empty() ? "" : ". To reproduce it: ", reproducing_command));
}

}  // namespace

void fail_assertion(const char* condition, const char* file, int line) {
  report_assertion(condition, file, line, "This is a bug in Conclave; please report it");
}

void fail_user_assertion(const char* condition, const char* path, int line) {
  report_assertion(condition, path, line, "That file was compiled as part of your own program");
}

void set_reproducing_command(std::string command) {
  reproducing_command = std::move(command);
}

}  // namespace conclave
