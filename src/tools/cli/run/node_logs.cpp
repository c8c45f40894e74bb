#include "tools/cli/run/node_logs.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <fstream>
#include <set>
#include <utility>
#include <vector>

#include "simulator/trace/output.hpp"
#include "simulator/trace/results/own_files.hpp"
#include "words/maelstrom/log_line.hpp"
#include "words/maelstrom/names.hpp"

namespace conclave {

namespace {

constexpr std::size_t kLogBufferBytes = 1 << 16;
constexpr const char* kLogIndexFile = ".conclave-logs";

NodeNames node_names_of(const GroupSection& section, const Roster& roster) {
  const Value* first = section.protocol.options.find("first");
  std::vector<std::string> names;
  if (const Value* given = section.protocol.options.find("names"))
    for (const Value& name : given->items) names.push_back(name.text);
  return {roster, first && first->text == "1" ? 1u : 0u, *roster.find(section.name), std::move(names)};
}

}  // namespace

NodeLogs::NodeLogs(const Scenario& scenario, const std::filesystem::path& run_folder, const InputPaths& inputs,
                   bool echo)
    : folder_(run_folder / "node-logs"), inputs_(inputs), echo_(echo) {
  for (const GroupSection& section : scenario.groups) {
    if (!traits_of(ProtocolKind::kName, section.protocol.name).external) continue;
    const NodeNames names = node_names_of(section, scenario.roster);
    for (const AgentId node : scenario.roster.find(section.name)->agents) {
      logs_[node] = {names.of(node)};
      check_output(folder_ / (names.of(node) + ".log"), OutputKind::other, inputs, "--out");
    }
  }
}

void NodeLogs::require_unedited() const {
  for (const auto& [agent, log] : logs_) {
    const std::filesystem::path file = folder_ / (log.node + ".log");
    if (!is_free_or_listed(file, folder_ / kLogIndexFile))
      throw OutputError(file,
                        "was edited or not written by a run, and would be replaced; move it, or choose another "
                        "folder with --out");
  }
}

void NodeLogs::observe(const Event& event) {
  const std::string* written = program_log_line(*event.record);
  const auto found = written ? logs_.find(event.agent) : logs_.end();
  if (found == logs_.end()) return;

  Log& log = found->second;
  if (echo_) fmt::print(stderr, "{:.6f} s {}: {}\n", seconds(event.time), log.node, *written);
  log.buffered.append(*written) += '\n';
  if (log.buffered.size() >= kLogBufferBytes) spill(log);
}

void NodeLogs::spill(Log& log) {
  if (!scratch_) scratch_.emplace();
  const std::filesystem::path file = scratch_->path() / (log.node + ".log");
  std::ofstream stream(file, std::ios::binary | std::ios::app);
  if (!(stream << log.buffered).flush()) throw OutputError(file, "cannot write the log", errno);
  log.buffered.clear();
}

/// A log that cannot be removed stays, which is no reason to fail the run.
void NodeLogs::remove_previous_logs() const {
  std::error_code ignored;
  if (!std::filesystem::is_regular_file(folder_ / kLogIndexFile, ignored)) return;

  std::set<std::string> rewritten;
  for (const auto& [agent, log] : logs_) rewritten.insert(log.node + ".log");

  std::ifstream listed(folder_ / kLogIndexFile);
  for (std::string line; std::getline(listed, line);) {
    const std::filesystem::path file = folder_ / std::filesystem::path(line.substr(line.find(' ') + 1)).filename();
    const auto is_file = [&](const auto& input) { return std::filesystem::equivalent(file, input, ignored); };
    if (!rewritten.contains(file.filename()) && is_regular_file(std::filesystem::symlink_status(file, ignored)) &&
        std::none_of(inputs_.begin(), inputs_.end(), is_file) && index_line(file) == line)
      std::filesystem::remove(file, ignored);
  }
  std::filesystem::remove(folder_ / kLogIndexFile, ignored);
}

void NodeLogs::publish(const std::filesystem::path& run_folder) {
  folder_ = run_folder / folder_.filename();
  remove_previous_logs();
  if (empty()) return;

  std::error_code failed;
  std::filesystem::create_directories(folder_, failed);
  if (failed) throw OutputError(folder_, "cannot create the folder", failed.value());

  Output listed(folder_ / kLogIndexFile);
  for (const auto& [agent, log] : logs_) {
    const std::filesystem::path path = folder_ / (log.node + ".log");
    Output file(path);
    if (scratch_) {
      std::ifstream start(scratch_->path() / (log.node + ".log"), std::ios::binary);
      std::array<char, kLogBufferBytes> chunk{};
      while (start.read(chunk.data(), chunk.size()).gcount() > 0)
        file.write({chunk.data(), static_cast<std::size_t>(start.gcount())});
    }
    file.write(log.buffered);
    file.close();
    if (std::filesystem::is_regular_file(path, failed)) listed.write(index_line(path) + "\n");
  }
  listed.close();
}

}  // namespace conclave
