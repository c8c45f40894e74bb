#include "sweep/tally.hpp"

#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "core/json.hpp"
#include "run/shown_verdict.hpp"

namespace conclave {

namespace {

void count_topics(const std::vector<AdvisoryTopic>& topics, const RunRecord& run, RunTally::Topics& counts) {
  const std::pair place(run.point, run.seed);
  for (const AdvisoryTopic& topic : topics) {
    RunTally::Topic& count = counts[topic.key];
    const bool is_new = count.runs++ == 0;
    count.texts_differ = count.texts_differ || (!is_new && count.example.text != topic.text);
    if (!is_new && count.first < place) continue;
    count.first = place;
    count.example = topic;
  }
}

}  // namespace

RunTopics::RunTopics(const RunRecord& run) {
  if (run.warnings.empty() && run.notes.empty()) return;
  const auto advisories = parse_json<nlohmann::ordered_json>(run.advisories.empty() ? "[]" : run.advisories);
  warnings = advisory_topics(run.warnings, advisories);
  notes = advisory_topics(run.notes, advisories);
}

void RunTally::add(const RunRecord& run) {
  runs++;
  by_status[run.status]++;
  without_results += !run.ok();
  with_failed_checks += run.verdict == "fail";
  with_warnings += !run.warnings.empty();
  with_notes += !run.notes.empty();
  std::set<std::string> counted;  // a scenario can list a checker twice
  for (const FailedCheck& failed : run.failed_checks) {
    if (!counted.insert(failed.name).second) continue;
    const ShownFailure shown = shown_stored_failure(failed.name, failed.message());
    Check& check = by_check[{shown.untested, failed.name}];
    if (check.runs++ > 0 && std::pair(check.first.point, check.first.seed) < std::pair(run.point, run.seed)) continue;
    check.first = {.point = run.point, .seed = run.seed};
    check.detail = shown.text;
  }
  for (const std::string& warning : std::set(run.warnings.begin(), run.warnings.end())) by_warning[warning]++;
  for (const std::string& note : std::set(run.notes.begin(), run.notes.end())) by_note[note]++;
  const RunTopics topics(run);
  count_topics(topics.warnings, run, warning_topics);
  count_topics(topics.notes, run, note_topics);
}

}  // namespace conclave
