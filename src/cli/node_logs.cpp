#include "cli/node_logs.hpp"

#include <fmt/format.h>

#include <array>
#include <cerrno>
#include <fstream>
#include <utility>
#include <vector>

#include "trace/output.hpp"
#include "words/maelstrom/log_line.hpp"
#include "words/maelstrom/names.hpp"

namespace conclave {

namespace {

constexpr std::size_t kLogBufferBytes = 1 << 16;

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
    : folder_(run_folder / "node-logs"), echo_(echo) {
  for (const GroupSection& section : scenario.groups) {
    if (section.protocol.name != "maelstrom") continue;
    const NodeNames names = node_names_of(section, scenario.roster);
    for (const AgentId node : scenario.roster.find(section.name)->agents) {
      logs_[node] = {names.of(node)};
      check_output(folder_ / (names.of(node) + ".log"), OutputKind::other, inputs, "--out");
    }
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

void NodeLogs::publish() {
  if (empty()) return;
  std::error_code failed;
  std::filesystem::create_directories(folder_, failed);
  if (failed) throw OutputError(folder_, "cannot create the folder", failed.value());
  for (const auto& [agent, log] : logs_) {
    Output file(folder_ / (log.node + ".log"));
    if (scratch_) {
      std::ifstream start(scratch_->path() / (log.node + ".log"), std::ios::binary);
      std::array<char, kLogBufferBytes> chunk{};
      while (start.read(chunk.data(), chunk.size()).gcount() > 0)
        file.write({chunk.data(), static_cast<std::size_t>(start.gcount())});
    }
    file.write(log.buffered);
    file.close();
  }
}

}  // namespace conclave
