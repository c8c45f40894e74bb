// The formats of other programs that a trace can be turned into.
#pragma once

#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "simulator/trace/output.hpp"

namespace conclave {

/// Reads a trace and writes it to `out`, which the caller closes. Returns how many events it has written. Throws
/// TraceError and OutputError.
using Export = std::uint64_t(const std::filesystem::path& trace, Output& out);

/// For https://ui.perfetto.dev: a track for each agent, an arrow for each arrival, and slices
/// (trace_slices.hpp). The units of work come from the table beside the trace.
Export export_perfetto;

/// For ShiViz: space-time diagrams with vector clocks. Throws TraceError when there are more than kShivizAgentsMax
/// agents.
Export export_shiviz;

/// ShiViz draws a column for each agent, and its work grows with the square of their number.
inline constexpr std::uint32_t kShivizAgentsMax = 50;
/// Throws TraceError if there are more agents. The message begins with `run`, which is a folder or a trace.
void check_agents_for_shiviz(const std::filesystem::path& run, std::uint64_t agents);

struct Exporter {
  std::string_view format;
  std::string_view file_name;  ///< in the folder of the run, unless the user names another
  Export* write;
  /// Refuses a run as `write` would, so that it need not be repeated first. It is null if the format has no limit.
  void (*check_agents)(const std::filesystem::path& run, std::uint64_t agents) = nullptr;
};

std::span<const Exporter> exporters();
/// The exporter of that format, or nullptr.
const Exporter* find_exporter(std::string_view format);
std::vector<std::string> export_formats();

}  // namespace conclave
