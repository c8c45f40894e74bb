#include "simulator/process/reexec.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <stdexcept>
#include <vector>

#include "simulator/process/interrupt.hpp"
#include "simulator/process/jobs.hpp"
#include "simulator/process/reexecuted.hpp"
#include "simulator/process/scratch.hpp"
#include "simulator/trace/output.hpp"

namespace conclave {

namespace {

/// Names the folder with the files `request`, `input` and `reply`.
constexpr const char* kReexecutionVariable = "CONCLAVE_REEXECUTION";

std::string content_of(const std::filesystem::path& file) {
  std::ostringstream text;
  text << std::ifstream(file, std::ios::binary).rdbuf();
  return text.str();
}

void store_content(const std::filesystem::path& file, std::string_view text) {
  std::ofstream stream(file, std::ios::binary);
  if (!(stream << text).flush()) throw OutputError(file, "cannot write the file", errno);
}

[[noreturn]] void exec_own_command(const std::filesystem::path& folder, bool has_input) {
  std::string words = content_of("/proc/self/cmdline");
  std::vector<char*> arguments;
  for (std::size_t at = 0; at < words.size(); at += std::strlen(&words[at]) + 1) arguments.push_back(&words[at]);
  arguments.push_back(nullptr);

  if (has_input) ::dup2(::open((folder / "input").c_str(), O_RDONLY | O_CLOEXEC), STDIN_FILENO);
  ::setenv(kReexecutionVariable, folder.c_str(), 1);
  ::execv("/proc/self/exe", arguments.data());
  throw std::runtime_error(fmt::format("cannot start a second process: {}", std::strerror(errno)));
}

}  // namespace

std::optional<std::string> reexecute(std::string_view request, std::string_view input) {
  const Scratch folder;
  store_content(folder.path() / "request", request);
  store_content(folder.path() / "input", input);

  const auto ended = in_child([&]() -> std::string { exec_own_command(folder.path(), !input.empty()); });
  if (!ended || interrupt_asked) return std::nullopt;
  if (!std::filesystem::exists(folder.path() / "reply")) throw std::runtime_error("the second process gave no result");
  return content_of(folder.path() / "reply");
}

std::optional<Reexecution> Reexecution::take() {
  const char* variable = std::getenv(kReexecutionVariable);
  if (!variable) return std::nullopt;
  const std::filesystem::path folder(variable);
  ::unsetenv(kReexecutionVariable);

  if (std::error_code failed; !std::filesystem::exists(folder / "request", failed)) return std::nullopt;
  is_reexecuted = true;
  return Reexecution{content_of(folder / "request"), folder.native()};
}

void Reexecution::reply(std::string_view result) const {
  store_content(std::filesystem::path(folder) / "reply", result);
}

}  // namespace conclave
