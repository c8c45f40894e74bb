#include "sweep/run_report.hpp"

#include <bit>
#include <cstdint>

#include "core/codec.hpp"

namespace conclave {

namespace {

/// A report in what core/codec.hpp writes: it knows neither fractions nor maps.
struct Parts {
  std::vector<std::string> texts, names, units, missing, hints, checks, details, reworded, warnings, inputs, hashes,
      notes;
  std::vector<std::uint64_t> values;

  static void each(auto& parts, const auto& visit) {
    for (auto* list : {&parts.texts, &parts.names, &parts.units, &parts.missing, &parts.hints, &parts.checks,
                       &parts.details, &parts.reworded, &parts.warnings, &parts.inputs, &parts.hashes, &parts.notes})
      visit(*list);
    visit(parts.values);
  }
  bool match() const {
    return texts.size() == 8 && units.size() == names.size() && values.size() == names.size() &&
           hints.size() == missing.size() && details.size() == checks.size() && reworded.size() == checks.size() &&
           hashes.size() == inputs.size();
  }
};

}  // namespace

std::string RunReport::bytes() const {
  Parts parts{.texts = {run.status, run.reason, run.verdict, run.fingerprint, run.decisions_fingerprint, run.resolved,
                        run.packed_results, run.advisories}};
  for (const Metric& metric : run.metrics) {
    parts.names.push_back(metric.name);
    parts.units.push_back(metric.unit);
    parts.values.push_back(std::bit_cast<std::uint64_t>(metric.value));
  }
  for (const auto& [name, hint] : missing) {
    parts.missing.push_back(name);
    parts.hints.push_back(hint);
  }
  for (const FailedCheck& check : run.failed_checks) {
    parts.checks.push_back(check.name);
    parts.details.push_back(check.detail);
    parts.reworded.push_back(check.reworded);
  }
  parts.warnings = run.warnings;
  parts.notes = run.notes;
  for (const RunInput& input : run.inputs) {
    parts.inputs.push_back(input.path);
    parts.hashes.push_back(input.hash);
  }
  Encoding out;
  codec::Encoder encoder(out, false);
  Parts::each(parts, [&](const auto& list) { encoder.put(list); });
  return std::move(out.bytes);
}

std::optional<RunReport> RunReport::read(std::string_view bytes) {
  Parts parts;
  codec::Decoder decoder(bytes);
  Parts::each(parts, [&](auto& list) { decoder.get(list); });
  if (!decoder.done() || !parts.match()) return std::nullopt;
  const std::vector<std::string>& texts = parts.texts;
  RunReport report{.run = {.status = texts[0],
                           .reason = texts[1],
                           .verdict = texts[2],
                           .fingerprint = texts[3],
                           .decisions_fingerprint = texts[4],
                           .resolved = texts[5],
                           .packed_results = texts[6],
                           .advisories = texts[7]}};
  for (std::size_t i = 0; i < parts.names.size(); i++)
    report.run.metrics.push_back({parts.names[i], parts.units[i], std::bit_cast<double>(parts.values[i])});
  for (std::size_t i = 0; i < parts.missing.size(); i++) report.missing[parts.missing[i]] = parts.hints[i];
  for (std::size_t i = 0; i < parts.checks.size(); i++)
    report.run.failed_checks.push_back({parts.checks[i], parts.details[i], parts.reworded[i]});
  report.run.warnings = parts.warnings;
  report.run.notes = parts.notes;
  for (std::size_t i = 0; i < parts.inputs.size(); i++) report.run.inputs.push_back({parts.inputs[i], parts.hashes[i]});
  return report;
}

}  // namespace conclave
