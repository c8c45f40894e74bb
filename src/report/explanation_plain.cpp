// Stories of runs in which nothing went wrong: how one request went, and what happened in a while.

#include <algorithm>
#include <iterator>
#include <set>
#include <string_view>

#include "report/explanation.hpp"
#include "report/phrases.hpp"
#include "trace/line_fields.hpp"

namespace conclave {

namespace {

/// Records that begin something, and those that end it. Where timers lie between, a field tells what belongs to it.
struct Course {
  std::string_view beginning;
  std::string_view end;
  std::string_view field;
};
constexpr Course kCourses[] = {{"request_issued", "request_completed", ""},
                               {"broadcast_started", "broadcast_delivered", ""},
                               {"auction_opened", "task_closed", "auction"},
                               {"job_submitted", "job_accepted", "job"},
                               {"message_submitted", "message_received", ""}};

/// More messages than that cannot be told apart.
constexpr std::size_t kArrowsMax = 80;

/// Beginnings that are looked at for one that came to its end.
constexpr int kTriesMax = 20;

/// Records that are many, or say little to who reads how it went.
constexpr std::string_view kUntold[] = {"voted", "buffer_level", "capability_assessed", "message_held"};

/// A colour for each kind of message.
void add_arrow(const CausalTrace& trace, std::size_t row, Explanation& story) {
  const std::string kind = spoken(trace.subject(trace.rows()[row]));
  const auto known = std::find(story.sides.begin(), story.sides.end(), kind);
  const auto side = static_cast<std::uint32_t>(known - story.sides.begin());
  if (known == story.sides.end()) story.sides.push_back(kind);
  story.arrows.push_back({row, side});
}

/// From its beginning, a row, to its end; no steps if it does not come to its end.
Explanation tell_course(const CausalTrace& trace, const Course& course, std::size_t first) {
  const std::vector<CausalTraceRow>& rows = trace.rows();
  Explanation story;
  const std::vector<char> led = consequences(trace, first);
  const std::string_view name = LineFields::find(trace.text(rows[first]), course.field);
  ShortNames names;
  std::set<std::string_view> told(std::begin(kUntold), std::end(kUntold));
  for (std::size_t i = first; i < rows.size(); i++) {
    const bool said = rows[i].kind == EventKind::emitted;
    if (!led[i] && (name.empty() || !said || LineFields::find(trace.text(rows[i]), course.field) != name)) continue;
    if (rows[i].arrival() && rows[i].cause != i) add_arrow(trace, i, story);
    if (!said) continue;
    const std::string_view subject = trace.subject(rows[i]);
    if (subject == "proposed" && names.empty()) {
      const std::string_view digest = LineFields::find_text(trace.text(rows[i]), "digest");
      names.emplace(digest, "a");
      story.values.emplace_back("a", digest);
    }
    const bool end = subject == course.end;
    if ((story.steps.size() + 1 < Explanation::kStepsMax || end) && told.insert(subject).second)
      story.steps.push_back({i, in_words(trace, rows[i], names), subject == "fault_injected" ? "fault" : ""});
    if (!end) continue;
    if (story.arrows.size() > kArrowsMax) story.arrows.clear(), story.sides.clear();
    return story;
  }
  return {};
}

}  // namespace

Explanation tell_of_first(const CausalTrace& trace) {
  const std::vector<CausalTraceRow>& rows = trace.rows();
  int tried = 0;
  for (std::size_t i = 0; i < rows.size() && tried < kTriesMax; i++) {
    if (rows[i].kind != EventKind::emitted) continue;
    const auto* course = std::find_if(std::begin(kCourses), std::end(kCourses),
                                      [&](const Course& one) { return one.beginning == trace.subject(rows[i]); });
    if (course == std::end(kCourses)) continue;
    tried++;
    Explanation story = tell_course(trace, *course, i);
    if (!story.steps.empty()) return story;
  }
  return {};
}

Explanation tell_of_time(const CausalTrace& trace, std::int64_t from_ns, std::int64_t until_ns) {
  Explanation story;
  const std::vector<CausalTraceRow>& rows = trace.rows();
  for (std::size_t i = 0; i < rows.size(); i++) {
    const std::int64_t left_ns = rows[rows[i].arrival() ? rows[i].cause : i].time_ns;
    if (left_ns < from_ns || left_ns > until_ns) continue;
    if (rows[i].arrival() && rows[i].cause != i) add_arrow(trace, i, story);
    if (rows[i].kind == EventKind::emitted && trace.subject(rows[i]) == "decided") story.decisions.push_back(i);
  }
  return story;
}

}  // namespace conclave
