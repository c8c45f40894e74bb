#include "performance/bench/process.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "simulator/process/scratch.hpp"

namespace conclave::bench {

namespace {

[[noreturn]] void become(const std::vector<std::string>& arguments, int standard_output) {
  dup2(standard_output, STDOUT_FILENO);
  std::vector<char*> argv;
  for (const std::string& argument : arguments) argv.push_back(const_cast<char*>(argument.c_str()));
  argv.push_back(nullptr);
  execv(argv.front(), argv.data());
  _exit(127);
}

std::string run_to_end(const std::vector<std::string>& arguments, rusage& usage) {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) throw std::runtime_error("no pipe");
  const pid_t child = fork();
  if (child < 0) throw std::runtime_error("no process");
  if (child == 0) become(arguments, ends[1]);
  close(ends[1]);
  std::string text;
  char buffer[4096];
  for (ssize_t got; (got = read(ends[0], buffer, sizeof buffer)) > 0;)
    text.append(buffer, static_cast<std::size_t>(got));
  close(ends[0]);
  int status = 0;
  wait4(child, &status, 0, &usage);
  if (!WIFEXITED(status) || WEXITSTATUS(status) != 0) {
    std::string command;
    for (const std::string& argument : arguments) command += argument + " ";
    throw std::runtime_error("failed: " + command);
  }
  return text;
}

Measurement measure_command(const std::vector<std::string>& arguments, std::string* output) {
  rusage usage{};
  std::string printed = run_to_end(arguments, usage);
  if (output) *output = std::move(printed);
  const auto seconds_of = [](timeval time) {
    return static_cast<double>(time.tv_sec) + 1e-6 * static_cast<double>(time.tv_usec);
  };
  return {seconds_of(usage.ru_utime) + seconds_of(usage.ru_stime), 1, static_cast<double>(usage.ru_maxrss) / 1024};
}

Measurement measure_conclave(std::vector<std::string> arguments, std::string* output) {
  CaseState& state = case_state();
  const bool runs = arguments[1] == "run";
  if (!state.program.empty()) {
    arguments[0] = state.program;
    // An earlier release may not know all that a shipped scenario expects.
    if (runs || arguments[1] == "explore") arguments.insert(arguments.end(), {"--set", "expect={}"});
  }
  state.last_command = measure_command(arguments, output);
  if (const auto out = std::ranges::find(arguments, "--out"); runs && out != arguments.end())
    state.events = events_in(nlohmann::ordered_json::parse(std::ifstream(out[1] + "/metrics.json")));
  return state.last_command;
}

}  // namespace

CaseState& case_state() {
  static CaseState state;
  return state;
}

double events_in(const nlohmann::ordered_json& metrics) {
  double events = 0;
  for (const char* key : {"messages_delivered", "messages_dropped", "timers_fired", "requests", "computations"})
    events += metrics.at(key).get<double>();
  return events;
}

std::string output_of(const std::vector<std::string>& arguments) {
  std::string output;
  cpu_time_of(arguments, &output);
  return output;
}

Measurement cpu_time_of(const std::vector<std::string>& arguments, std::string* output) {
  return arguments[0] == CONCLAVE_PROGRAM ? measure_conclave(arguments, output) : measure_command(arguments, output);
}

Measurement messages_of_run(std::string_view scenario, const std::vector<std::string>& settings) {
  const conclave::Scratch scratch;
  const std::filesystem::path folder = scratch.path() / "run";
  const std::string file = fmt::format("{}/tests/performance/bench/scenarios/{}.yaml", CONCLAVE_SOURCE_DIR, scenario);
  std::vector<std::string> command{CONCLAVE_PROGRAM, "run", file, "--threads", "1", "--no-trace", "--out", folder};
  for (const std::string& setting : settings) command.insert(command.end(), {"--set", setting});
  Measurement measured = cpu_time_of(command);
  measured.work = nlohmann::json::parse(std::ifstream(folder / "metrics.json")).at("messages_delivered").get<double>();
  return measured;
}

}  // namespace conclave::bench
