#include "run/advice/cost_notes.hpp"

#include <fmt/format.h>

#include <cmath>
#include <filesystem>
#include <system_error>
#include <vector>

#include "core/text/join_text.hpp"
#include "core/units.hpp"
#include "run/results/files/trace_recorder.hpp"

namespace conclave {

namespace {

/// This many signatures take about a second of CPU time.
constexpr std::uint64_t kSignaturesNoted = 100'000;
/// A signature takes about as long as this many messages of an ordinary run.
constexpr std::uint64_t kMessagesPerSignature = 10;
constexpr std::uintmax_t kTraceBytesNoted = 100'000'000;

// CPU times as multiples of that of an event without a trace, which is about 0.5 microseconds.
constexpr double kSignatureCost = 45;
constexpr double kTracedEventCost = 1;
constexpr double kStartUpCost = 100'000;
constexpr double kLongRunCost = 2'000'000;
constexpr double kGainNoted = 1.5;

}  // namespace

std::optional<Advisory> signing_note(const RunResult& result, std::uint64_t signatures) {
  if (signatures < kSignaturesNoted || signatures * kMessagesPerSignature < result.metrics.messages_sent)
    return std::nullopt;
  return Advisory(kSigningCost,
                  fmt::format("making {} Ed25519 signatures is a large part of this run's CPU time; `crypto: {{ "
                              "signatures: modelled }}` has "
                              "the same simulated costs and is faster, but changes the fingerprint",
                              rounded_count(signatures)),
                  {{"signatures", signatures}});
}

std::optional<Advisory> edition_note(const Report& report, std::uint64_t signatures, bool drops_trace) {
  const Scenario& scenario = report.scenario;
  const RunResult& result = report.result;
  if (scenario.resolved.find("edition") || result.end.interrupted) return std::nullopt;

  const auto events = static_cast<double>(result.events);
  const double signing = kSignatureCost * static_cast<double>(signatures);
  const double tracing = drops_trace && result.events > kSmallTraceEventsMax ? kTracedEventCost * events : 0;
  const double idle = result.settled.at == kNever ? 0 : events - static_cast<double>(result.settled.events);
  const double cost = kStartUpCost + events + signing + tracing;

  double remaining = cost;
  std::vector<std::string_view> savings;
  const auto save = [&](double part, std::string_view how) {
    remaining -= part;
    if (part > 0 && 20 * part >= events) savings.push_back(how);
  };
  save(scenario.signatures_given ? 0 : signing, "models signatures");
  save(tracing, "omits large traces");
  save(idle, "ends when all work has settled");
  if (cost < kLongRunCost || cost < kGainNoted * remaining) return std::nullopt;

  const double gain = cost / remaining, step = gain < 3 ? 0.5 : std::pow(10, std::floor(std::log10(gain)));
  const double rounded_gain = std::round(gain / step) * step;
  return Advisory("faster_edition",
                  fmt::format("`edition: 2` at the top of the scenario would make this run about {:g} times as fast: "
                              "it {}. The fingerprint can change; `edition: 1` hides this note",
                              rounded_gain, join_text(savings, ", ")),
                  {{"gain", rounded_gain}});
}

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
