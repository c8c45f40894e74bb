#include "simulator/run/advice/cost_notes.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <system_error>

#include "core/units.hpp"
#include "simulator/run/results/files/trace_recorder.hpp"

namespace conclave {

namespace {

constexpr std::uintmax_t kTraceBytesNoted = 100'000'000;

}  // namespace

std::optional<Advisory> trace_size_note(const Report& report) {
  std::error_code missing;
  const std::uintmax_t bytes =
      std::filesystem::file_size(std::filesystem::path(report.provenance.folder) / kTraceFile, missing);
  if (missing || bytes < kTraceBytesNoted) return std::nullopt;
  return Advisory("large_trace",
                  fmt::format("the trace takes {}; `--compress` makes it about 15 times smaller, and `--no-trace` "
                              "omits it and keeps all other "
                              "results except work_units.csv",
                              rounded_bytes(bytes)),
                  {{"bytes", bytes}});
}

}  // namespace conclave
