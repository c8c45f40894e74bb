#include "simulator/run/trials/verdict_tally.hpp"

#include <fmt/format.h>

#include <set>

#include "core/text/join_text.hpp"

namespace conclave {

void StatusCounts::add(RunStatus status, std::uint64_t runs) {
  if (runs > 0) counts_[status] += runs;
}

std::uint64_t StatusCounts::of(RunStatus status) const {
  return counts_.contains(status) ? counts_.at(status) : 0;
}

std::uint64_t StatusCounts::without_result() const {
  std::uint64_t all = 0;
  for (const auto& [status, runs] : counts_) all += runs;
  return all - of(RunStatus::passed) - of(RunStatus::failed);
}

std::string StatusCounts::without_result_text() const {
  std::vector<std::string> parts;
  for (const auto& [status, runs] : counts_)
    if (status > RunStatus::failed) parts.push_back(fmt::format("{} {}", runs, name_of(status)));
  return parts.empty() ? "" : fmt::format("{} without a result ({})", without_result(), join_text(parts, ", "));
}

void VerdictTally::add(const RunVerdict& verdict, Place place) {
  std::set<const Count*> seen;  // a scenario can list a checker twice, and a run can repeat a warning
  const auto count_once = [&](Count& count, const std::string& name, const std::string& text) {
    if (!seen.insert(&count).second) return;
    const bool is_new = count.runs++ == 0;
    count.texts_differ = count.texts_differ || (!is_new && count.text != text);
    if (is_new || place < count.first) count = {count.runs, place, name, text, count.texts_differ};
  };

  runs++;
  statuses.add(verdict.status);
  for (const CheckVerdict& check : verdict.failures()) {
    Counts& counts = check.state == CheckState::violated ? violated : vacuous;
    count_once(counts[check.name], check.name, check.text());
  }

  bool warned = false, noted = false;
  for (const RunAdvisory& advisory : verdict.advisories) {
    const bool is_warning = advisory.level == AdvisoryLevel::warning;
    warned = warned || is_warning;
    noted = noted || !is_warning;
    Counts& counts = is_warning ? warnings : notes;
    count_once(counts[advisory.topic], advisory.kind, advisory.text);
  }

  const std::vector<ExpectationResult> missed = verdict.missed_expectations();
  for (const ExpectationResult& each : missed) count_once(missed_expectations[each.name], each.name, each.detail());
  with_warnings += warned;
  with_notes += noted;
  with_missed_expectations += !missed.empty();
}

}  // namespace conclave
